import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { answering, inBrowsers, site } from './site'

// These tests load the script from a site's own cache, and beside libraries that replace parts of the language.

const log = `<script>var logged = []; console.warn = console.error = (what) => logged.push(String(what))</script>`

/** Does to the page what Prototype.js and MooTools do, in one version or another. */
const oldLibrary = `<script>
  Array.from = function (list) { return Array.prototype.slice.call(list) }
  Array.prototype.toJSON = function () { return '[' + this.map(function (each) { return JSON.stringify(each) }).join(', ') + ']' }
  Array.prototype.each = Array.prototype.forEach
  Object.values = function (object) { var values = []; for (var name in object) values.push(object[name]); return values }
  var [Element, Event, Request, Document, Window] = [1, 2, 3, 4, 5].map(function () { return function () {} })
</script>`

/** Makes the site serve a copy of the script, and returns its tag. The site answers all else with nothing. */
function copy(): string {
  site.worker = readFileSync(new URL('../../dist/like-button.js', import.meta.url), 'utf8')
  return '<script type="module" src="/worker.js"></script>'
}

const elements = (attributes = ''): string =>
  ['like-button', 'like-counter'].map((name) => `<${name} video="${site.id}" ${attributes}></${name}>`).join('')

const advice = `logged.filter((line) => line.includes('attribute \`gateway\`')).length`

inBrowsers({ main: false }, () => {
  test.for(['like-button', 'like-counter'])('from a copy of the script, <%s> names the attribute that mends it', async (name) => {
    await site.like('bob')
    await site.visit(`${log}<${name} video="${site.id}"></${name}>${copy()}`)
    await site.until(advice, 1)
    await site.tab.run(`all('${name}')[0].gateway = '${site.gateway}'`)
    await site.shows('1')
  })

  test.for([403, 404])('a server that answers %i is not taken for a gateway without guests', async (status) => {
    site.fault = answering(/config.json|totals|videos/, status, 'No such file', 'text/html')
    await site.visit(log + elements() + site.script)
    await site.until(advice, 1)
    await site.click()
    await site.until('said !== ""', true)
    expect(await site.tab.run(`[${advice}, logged.join().includes('COUNTER_GUESTS')]`)).toEqual([1, false])
  })

  test('a busy gateway and a wrong id get no advice on the address', async () => {
    site.fault = answering(/config.json|totals|videos/, 503)
    await site.visit(`${log}${elements()}<like-counter video=".."></like-counter>${site.script}`)
    await site.until(`all('[error]').length`, 3)
    expect(await site.tab.run(advice)).toBe(0)
  })

  test('with the attribute, a copy has the same guest as the gateway’s script', async () => {
    await site.open('guest')
    await site.click()
    await site.shows('♥1')
    await site.visit(log + elements(`gateway="${site.gateway.replace('http:', '')}/"`) + copy())
    await site.shows('♥1 1')
    await site.click()
    await site.shows('0 0')
    await site.counts(0)
    expect(await site.tab.run('logged')).toEqual([])
  })

  test('the site’s own Viewer wins over the attribute', async () => {
    await site.open('user', `<like-button video="${site.id}" gateway="/elsewhere"></like-button>`)
    await site.click()
    await site.shows('♥1')
    expect(await site.likesOf(site.user!)).toEqual([site.id])
  })

  test('beside an old library, a guest likes, and keeps what any other page can read', async () => {
    const page = `${log}<script>localStorage.theme = 'dark'</script>${oldLibrary}${elements()}`
    await site.open('guest', page)
    const release = site.hold(/\/dev\//)
    await site.click()
    const names = `Object.keys(localStorage).filter((name) => name.includes(' click ')).map((name) => JSON.parse(name.split(' click ')[1]))`
    await site.until(names, [['\0guest', site.id]])
    release()
    await site.shows('♥1 1')
    expect(await site.tab.run(`localStorage['like-button ${site.gateway} guest secret']`)).toMatch(/^"[\da-f]{32}"$/)
    await site.open('guest', page)
    await site.shows('♥1 1')
    await site.click()
    await site.shows('0 0')
    expect(await site.tab.run('logged')).toEqual([])
  })

  test('beside an old library, a click without a user fires its event', async () => {
    site.fault = answering(/config.json/, 200, '{"api":"/dev"}')
    await site.visit(`${oldLibrary}<script>var refused = 0; addEventListener('signedout', () => refused++)</script>${site.button}${site.script}`)
    await site.until(`all('[signed-out]').length`, 1)
    await site.click()
    await site.until('[refused, thrown]', [1, []])
  })
})
