import { mkdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { axe } from '../checks'
import { eventually } from '../sight'
import { inBrowsers, site, ticket, withTickets } from './site'

const shots = new URL('../../../dist/screens/', import.meta.url).pathname
const helpers = `<script>
  var hearts = (name) => all('like-hearts')[0].shadowRoot?.querySelector('[part=' + name + ']')
  var tap = (times) => { while (times--) hearts('button').click() }
  var risen = 0
  customElements.whenDefined('like-hearts').then(() => new MutationObserver((records) => {
    for (const { addedNodes } of records) risen += addedNodes.length
  }).observe(hearts('rising'), { childList: true }))
</script>`

async function open(given = ticket(site.id, 3600, 'h'), before = ''): Promise<void> {
  await site.visit(`${before}<like-hearts video="${site.id}" ticket="${given}" subject="The concert"></like-hearts>${helpers}${site.script}`)
  await shows('0')
}

const shows = (count: string) => site.until(`[hearts('count')?.textContent, all('[pending]').length, thrown]`, [count, 0, []])
const posts = () => site.requests.filter((request) => request.endsWith('/dev/likes'))
const total = async () => (await (await fetch(`${site.gateway}/videos/${site.id}/likes?ticket=${ticket(site.id)}`)).json()).total as number

/** Sends the hearts of other visitors. */
async function others(count: number): Promise<void> {
  const { api } = (await (await fetch(`${site.gateway}/config.json`)).json()) as { api: string }
  const body = JSON.stringify({ likes: [{ video: site.id, count, key: crypto.randomUUID(), ticket: ticket(site.id, 3600, 'h') }] })
  await eventually(async () => (await fetch(`${api}/likes`, { method: 'POST', body })).status).toBe(200)
}

inBrowsers({ main: false, settings: withTickets }, (browser) => {
  test("taps and keys send hearts without a preflight, and everybody's hearts rise once", async () => {
    await open()
    const { x, y, width, height } = await site.tab.run<DOMRect>(`hearts('button').getBoundingClientRect().toJSON()`)
    expect(Math.min(width, height)).toBeGreaterThanOrEqual(44)
    await site.tab.click(Math.round(x + 20), Math.round(y + 20))
    await site.tab.type('\n ')
    await shows('3')
    await eventually(total).toBe(3)
    await others(4)
    await shows('7')
    await site.until(`[risen, hearts('rising').childElementCount]`, [7, 0])
    expect(posts().filter((request) => !request.startsWith('POST'))).toEqual([])
  })

  test("another visitor's hearts set off one by one", async () => {
    await open(undefined, `<script>var delays = [], { animate } = Element.prototype
      Element.prototype.animate = function (frames, options) { delays.push(options.delay); return animate.call(this, frames, options) }</script>`)
    await others(10)
    await site.until('delays', Array.from({ length: 10 }, (_, i) => 200 * i))
  })

  test('with reduced motion, only the number changes', async () => {
    await open(undefined, `<script>matchMedia = (query) => ({ matches: !query.includes('no-preference') })</script>`)
    await site.tab.run('tap(2)')
    await eventually(total).toBe(2)
    await others(4)
    await shows('6')
    expect(await site.tab.run('risen')).toBe(0)
  })

  test('taps count once although their answers are lost, and the element says that they wait', async () => {
    await open()
    // The request goes on to the API, but the browser may not read the answer.
    site.fault = (request, answer) => request.startsWith('POST') && Object.assign(answer, { writeHead: () => answer })
    await site.tab.run('tap(70)')
    await site.until(`[hearts('message').textContent, all('[delayed]').length]`, ['Not sent yet. Your hearts will be sent later.', 1])
    await eventually(async () => [await total(), posts().length > 1]).toEqual([50, true])
    site.fault = undefined
    await shows('70')
    await others(1)
    await eventually(total).toBe(71)
    expect(await site.tab.run(`hearts('message').textContent`)).toBe('')
  })

  test('taps arrive although the page is left at once', async () => {
    await open()
    await site.tab.run(`setTimeout(() => (tap(60), location.assign('/none'))), 0`)
    await eventually(total).toBe(60)
  })

  test('taps wait for a ticket that allows them', async () => {
    await open(ticket(site.id))
    await site.tab.run(`addEventListener('ticketneeded', ({ detail }) => changes.push(detail.video)), tap(2)`)
    await site.until(`[hearts('message').textContent, changes]`, ['Reload the page to send hearts.', [site.id]])
    await site.tab.run(`all('like-hearts')[0].ticket = '${ticket(site.id, 3600, 'h')}'`)
    await eventually(total).toBe(2)
    await site.until(`[hearts('message').textContent, all('[needs-ticket], [error], [delayed]').length]`, ['', 0])
  })

  test.for([[360, 'light'], [1000, 'dark']] as const)('a storm of hearts is bounded, accessible, and moves nothing at %d pixels, %s', async ([width, scheme]) => {
    await site.tab.resize(width, 420)
    await open(undefined, `<style>:root { color-scheme: ${scheme}; background: Canvas }</style><h1>The concert</h1><div style="height: 180px; margin: 1em 0; background: #456"></div>`)
    const room = `[document.documentElement.scrollWidth, document.documentElement.scrollHeight]`
    const before = await site.tab.run(room)
    await others(50)
    await shows('50')
    await site.tab.run(`(async () => { for (let i = 0; i < 5; i++) await new Promise((done) => setTimeout(done, 200, tap(1))) })()`)
    mkdirSync(shots, { recursive: true })
    await site.tab.shoot(`${shots}hearts-${browser}-${width}-${scheme}`)
    expect(await site.tab.run(`tap(200), [hearts('rising').childElementCount, ${room}]`)).toEqual([24, before])
    expect(await site.tab.run(`${axe}; axe.run().then(({ violations }) => violations.map(({ id }) => id))`)).toEqual([])
  })
})
