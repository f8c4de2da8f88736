// Prints what a release's button keeps in a browser: a guest who likes "cat", and an unsent like of "dog".
//   node record-storage.mjs LIKE-BUTTON.JS GATEWAY
// The script's Viewer runs without elements, so a page needs little more than its storage.
import { writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

const [script, gateway] = process.argv.slice(2)
setTimeout(() => {
  throw new Error(`the button has not got its like through to ${gateway}`)
}, 60_000)

const entries = {}
const localStorage = {
  getItem: (key) => entries[key] ?? null,
  setItem: (key, value) => (entries[key] = value),
  removeItem: (key) => delete entries[key],
  key: (i) => Object.keys(entries)[i],
  get length() {
    return Object.keys(entries).length
  },
}
Object.assign(globalThis, {
  localStorage,
  document: Object.assign(new EventTarget(), { visibilityState: 'visible', querySelectorAll: () => [] }),
  addEventListener() {},
  removeEventListener() {},
})

const { Viewer } = await import(pathToFileURL(script))
const viewer = new Viewer({ gateway })
const shows = (id, test) => new Promise((done) => viewer.follow(id, (state) => test(state) && done(), { live: false }))

await Promise.all(['cat', 'dog'].map((id) => shows(id, ({ liked, total }) => liked === false && total === 0)))
await viewer.toggle('cat')
await new Promise((sent) => {
  globalThis.fetch = (_, request) => new Promise(() => ['POST', 'PUT'].includes(request?.method) && sent()) // no answer
  viewer.toggle('dog')
})
writeFileSync(process.stdout.fd, JSON.stringify({ at: Date.now(), entries }, null, 2) + '\n')
process.exit()
