import { defineConfig } from 'vitest/config'

// These tests run browsers against the real gateway, API and processor. They mostly wait for windows to
// close, so two files run at a time, with three concurrent tests in each. Each test has its own API and gateway.
// The mode 'bench' runs the benchmarks instead, and the mode 'pictures' takes the pictures of the manual.
export default defineConfig(({ mode }) => ({
  test: {
    include: [`browser/**/*.${['bench', 'pictures'].includes(mode) ? mode : 'test'}.ts`],
    environment: 'node',
    sequence: { concurrent: true },
    maxConcurrency: 3,
    maxWorkers: 2,
    testTimeout: 180_000,
    hookTimeout: 120_000,
  },
}))
