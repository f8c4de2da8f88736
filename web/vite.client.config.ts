import { defineConfig } from 'vite'

// Builds the client as one file, which the gateway serves as /like-counter.js beside the page.
export default defineConfig({
  publicDir: false,
  build: {
    target: 'es2022',
    emptyOutDir: false, // dist/ already holds the built page
    lib: { entry: 'client/src/embed.ts', formats: ['es'], fileName: () => 'like-counter.js' },
  },
})
