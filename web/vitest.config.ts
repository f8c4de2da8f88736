import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts'],
    environment: 'node',
    // A test that needs storage brings its own. That of Node.js would outlast the test, or warn that it has no file.
    execArgv: ['--no-experimental-webstorage'],
  },
})
