import { defineConfig } from 'vite'

// Builds the scripts that the gateway serves beside the page: /like-counter.js and, in the mode 'button',
// /like-button.js, which takes its counts from the former.
export default defineConfig(({ mode }) => {
  const [entry, name] = mode === 'button' ? ['embed-button', 'like-button.js'] : ['embed', 'like-counter.js']
  const counts = {
    name: 'counts',
    enforce: 'pre' as const,
    resolveId: (id: string) => (id === './counters.js' ? { id: './like-counter.js', external: true } : null),
  }
  return {
    publicDir: false as const,
    plugins: mode === 'button' ? [counts] : [],
    build: {
      target: 'es2022',
      emptyOutDir: false, // dist/ already holds the built page
      lib: { entry: `client/src/${entry}.ts`, formats: ['es' as const], fileName: () => name },
    },
  }
})
