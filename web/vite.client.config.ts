import { defineConfig } from 'vite'

// Builds the scripts that the gateway serves beside the page: /like-counter.js and, in the mode 'button',
// /like-button.js.
export default defineConfig(({ mode }) => {
  const [entry, name] = mode === 'button' ? ['embed-button', 'like-button.js'] : ['embed', 'like-counter.js']
  return {
    publicDir: false as const,
    build: {
      target: ['chrome93', 'firefox91', 'safari15.4'], // the oldest that client/README.md names
      emptyOutDir: false, // dist/ already holds the built page
      lib: { entry: `client/src/${entry}.ts`, formats: ['es' as const], fileName: () => name },
    },
  }
})
