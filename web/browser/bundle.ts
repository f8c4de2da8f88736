import { build } from 'vite'

/** Bundles the text of a module, which may have JSX. Its imports are relative to this folder. */
export async function bundle(source: string): Promise<string> {
  const entry = new URL('app.jsx', import.meta.url).pathname
  const built = await build({
    configFile: false,
    logLevel: 'error',
    plugins: [{ name: 'app', resolveId: (id) => (id === entry ? id : null), load: (id) => (id === entry ? source : null) }],
    build: { write: false, minify: false, rollupOptions: { input: entry } },
  })
  return (built as { output: { code: string }[] }).output[0]!.code
}
