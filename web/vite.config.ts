import { readFileSync } from 'node:fs'
import react from '@vitejs/plugin-react'
import { defineConfig, type Plugin } from 'vite'

// The default is the gateway that `make run` starts. To use another gateway: GATEWAY=http://host:8000 make start-web
const gateway = process.env['GATEWAY'] ?? 'http://localhost:8000'

/** Adds the licenses of all third-party packages in the page, as licences.txt. */
function licences(): Plugin {
  const text = (name: string) => readFileSync(new URL(`node_modules/${name}/LICENSE`, import.meta.url), 'utf8')
  return {
    name: 'licences',
    generateBundle(_, bundle) {
      const assets = Object.values(bundle).flatMap((file) => (file.type === 'asset' ? file.originalFileNames : [])) // fonts
      const packages = [...this.getModuleIds(), ...assets].flatMap((file) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? [])
      const source = [...new Set(packages)].sort().map((name) => `${name}\n\n${text(name).trim()}\n`).join('\n\n')
      this.emitFile({ type: 'asset', fileName: 'licences.txt', source })
    },
  }
}

/** Makes the development server serve the views at the same paths as the gateway does. */
const views: Plugin = {
  name: 'views',
  configureServer(server) {
    server.middlewares.use((request, _, next) => {
      request.url = request.url!.replace(/^\/v\/[^/?]+/, '/v/index.html').replace(/^\/(generate|overview)(?=$|\?)/, '/$1.html')
      next()
    })
  },
}

/** Stubs for Socket.IO's WebTransport and binary events. The page uses neither, but the bundler cannot tell. */
const stubs: Record<string, string> = {
  'engine.io-client/build/esm/transports/webtransport.js': 'export class WT {}',
  'engine.io-parser/build/esm/contrib/base64-arraybuffer.js': 'export function decode() {}',
  'socket.io-parser/build/esm/is-binary.js': 'export const isBinary = () => false, hasBinary = isBinary',
  'socket.io-parser/build/esm/binary.js': 'export function deconstructPacket() {} export function reconstructPacket() {}',
}
const withoutUnused: Plugin = {
  name: 'without-unused',
  load: (id) => stubs[id.split('/node_modules/').at(-1)!],
}

export default defineConfig({
  plugins: [react(), views, withoutUnused, licences()],
  // The page may be served below any path.
  base: './',
  build: {
    target: 'es2022',
    // Keep the script in one file. Splitting it would take three more requests, and so be slower on a phone.
    modulePreload: false,
    rollupOptions: { input: ['index.html', 'generate.html', 'overview.html', 'v/index.html'] },
    assetsInlineLimit: 0,
    reportCompressedSize: true,
  },
  // The development server forwards these paths to the gateway, so that the page uses one origin for everything
  // except the API. The API's address is in config.json.
  server: {
    proxy: {
      '/likes': gateway,
      '/whoami': gateway,
      '/socket.io': { target: gateway, ws: true },
      '/config.json': gateway,
      '/totals': gateway,
      '/videos': gateway,
      '/viewers': gateway,
    },
  },
})
