import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { browsers } from './browsers'
import { answering, inBrowsers, nightly, site } from './site'

// These tests cover what differs between browsers, and between the scripts that a page may get.

const shots = new URL('../../../dist/screens/', import.meta.url).pathname

async function likesAsUser(before = ''): Promise<void> {
  await site.open('user', `${before}${site.button}<like-counter video="${site.id}"></like-counter>`)
  await site.shows('0 0')
  await site.click()
  await site.shows('♥1 1')
  expect([await site.likesOf(site.user!), await site.tab.run(`part('heart').getBoundingClientRect().width < 20`)]).toEqual([[site.id], true])
}

/** Returns a button's message if it is beside the button, and if nothing hides any of its corners. */
const visible = `(nth) => {
  const [message, button] = [part('message', nth), part('button', nth).getBoundingClientRect()]
  const { left, right, top, bottom, width } = message.getBoundingClientRect()
  message.style.pointerEvents = 'auto'
  const whole = [left + 4, right - 4].every((x) => [top + 4, bottom - 4].every((y) => message.getRootNode().elementFromPoint(x, y) === message))
  const beside = Math.min(Math.abs(top - button.bottom), Math.abs(button.top - bottom)) < 9 && left < button.right && right > button.left
  return whole && beside && width > 50 && message.textContent
}`

inBrowsers({ main: true }, (browser) => {
  test.for([[360, 'light'], [360, 'dark'], [1000, 'light'], [1000, 'dark']] as const)('each message shows at %d pixels, %s', async ([width, scheme]) => {
    await site.tab.resize(width, 720)
    await site.visit(`<style>:root { color-scheme: ${scheme} } div { margin-bottom: 4em; border: 1px solid }</style>
      <div><like-button video="out"></like-button></div>
      <div style="overflow: hidden; transform: scale(1); text-align: right"><like-button video="delayed" style="min-width: 0"></like-button></div>
      <div dir="rtl"><like-button video="failed"></like-button></div>
      <div><like-button video="hourly"></like-button></div>
      <div><like-button video="total"></like-button></div>
      <like-button video="refused" style="position: fixed; bottom: 0"></like-button>`)
    const faults = [answering(/^PUT.*delayed/, 503), answering(/^PUT.*failed/, 403), answering(/^PUT.*refused/, 202, '{"receipt":"none"}'), answering(/no-guests/, 200),
      ...['hourly', 'total'].flatMap((kind) => [answering(new RegExp(`^PUT.*${kind}`), 202, `{"receipt":"${kind}"}`),
        answering(new RegExp(`^GET.*/likes.*after=${kind}`), 200, JSON.stringify({ liked: [], limit: { kind } }))])]
    site.fault = (request, answer) => faults.some((fault) => fault(request, answer))
    await site.signIn()
    await site.tab.run(`{
      const [first] = all('like-button'), { constructor: Viewer, counter } = first.viewer, later = setTimeout
      first.viewer = new Viewer({ gateway: '${site.gateway}/no-guests', counter })
      window.setTimeout = (run, wait, ...rest) => wait !== 10000 && later(run, wait, ...rest) // messages stay
    } 0`)
    await site.shows('0 0 0 0 0 0')
    for (const nth of [0, 1, 2, 3, 4, 5]) await site.click(nth)
    await site.until(`[shown(), ...[0, 1, 2, 3, 4, 5].map(${visible})]`,
      ['0 ♥1 0 0 0 0', 'Sign in to like.', 'Not sent yet. It will be sent later.', 'Not saved. Try again.',
        'Not counted: too many likes in this hour.', 'Not counted: you have too many likes.', 'This like was not counted.']).finally(async () => {
      mkdirSync(shots, { recursive: true })
      await site.tab.run('frame().then(frame)')
      await site.tab.shoot(`${shots}messages-${browser}-${width}-${scheme}`)
    })
  })

  test('without storage, channels, locks, style sheets and streams, counts show and a user can like', () =>
    likesAsUser(`<script>
      for (const name of ['localStorage', 'BroadcastChannel', 'CSSStyleSheet', 'EventSource']) {
        Object.defineProperty(window, name, { get() { throw new DOMException(name, 'SecurityError') } })
      }
      delete Navigator.prototype.locks, delete AbortSignal.timeout, delete window.IntersectionObserver
    </script>`))

  test.runIf(browser === 'firefox')('so they do with all cookies blocked', async ({ onTestFinished }) => {
    const tab = (site.tab = await browsers.firefox({ 'network.cookie.cookieBehavior': 2 }))
    onTestFinished(tab.close)
    await likesAsUser()
    expect(await tab.run('try { localStorage } catch ({ name }) { name }')).toBe('SecurityError')
  })

  test("without shadow roots, the server's text stays", async () => {
    await site.visit(`<script>delete Element.prototype.attachShadow</script><like-button video="a">♥ 12</like-button>${site.script}`)
    await site.until(`all('like-button').map((button) => !!customElements.get('like-button') && button.innerText)`, ['♥ 12'])
  })

  test('scripts that are loaded twice share the viewer and the stream', async () => {
    await likesAsUser(['counter', 'button'].map((name) => `<script type="module" src="${site.gateway}/like-${name}.js?ver=6.8"></script>`).join(''))
    await site.tab.run(`import('${site.gateway}/like-button.js?last').then(frame)`)
    await site.click()
    await site.shows('0 0')
    expect([await site.likesOf(site.user!), site.requests.filter((request) => request.includes('/stream')).length]).toEqual([[], 1])
  })

  test('a script tag with credentials loads, also after one without', async () => {
    await site.open('guest')
    await site.visit(site.button + site.script.replace('src', 'crossorigin="use-credentials" src'))
    await site.shows('0')
  })

  // During an upgrade, caches mix the last release's scripts with these. The tests need the repository's history.
  const release = readFileSync(new URL('../../../CHANGELOG.md', import.meta.url), 'utf8').match(/from commit (\w+)\./)?.[1]
  test.runIf(nightly).for(['button', 'counter', 'button counter'])("a guest stays the same with the last release's scripts for: %s", async (names) => {
    const faults = names.split(' ').map((name) =>
      answering(new RegExp(`like-${name}.js`), 200, execFileSync('git', ['show', `${release}:web/dist/like-${name}.js`], { encoding: 'utf8' }), 'text/javascript'))
    site.fault = (request, answer) => faults.some((fault) => fault(request, answer))
    const elements = `${site.button}<like-counter video="${site.id}"></like-counter>`
    await site.open('guest', `<script type="module" src="${site.gateway}/like-counter.js"></script>${elements}`)
    await site.click()
    await site.shows('♥1 1')
    site.fault = undefined
    await site.visit(elements + site.script.replace('.js', '.js?new'))
    await site.shows('♥1 1')
    await site.click()
    await site.shows('0 0')
    await site.click()
    await site.shows('♥1 1')
    await site.counts(1)
    site.fault = (request, answer) => faults.some((fault) => fault(request, answer))
    await site.visit(elements + site.script) // the earlier script finds what this one has stored
    await site.shows('♥1 1')
    await site.click()
    await site.shows('0 0')
  })
})
