import { expect, test } from 'vitest'
import { answering, inBrowsers, site } from './site'

// These tests do to the button what a page does to a native one, and read what it tells the console.

const log = `<script>var logged = []; console.warn = console.error = (what) => logged.push(String(what))</script>`

/** Opens a page whose Viewer only counts its clicks in `toggles`, so that no test waits for a server. */
async function open(body: string): Promise<void> {
  await site.visit(log + body)
  await site.tab.run(`import('${site.gateway}/like-button.js').then(({ LikeButtonElement }) => {
    Object.assign(window, { toggles: 0, button: all('like-button')[0] })
    LikeButtonElement.viewer.toggle = () => new Promise(() => toggles++)
  })`)
}

/** Clicks with the mouse at a share of an element's width. */
async function point(selector: string, share = 0.5): Promise<void> {
  const { x, y, width, height } = await site.tab.run<DOMRect>(`all('${selector}')[0].getBoundingClientRect().toJSON()`)
  await site.tab.click(Math.round(x + share * width), Math.round(y + height / 2))
}

inBrowsers({ main: false }, () => {
  test('click() likes, and the console stays quiet', async () => {
    const button = `<like-button video="${site.id}"><b>♥</b> 1,402 people like this</like-button>`
    await site.open('guest', `${log}<p>${button}</p>`)
    await site.tab.run(`all('like-button')[0].click()`)
    await site.shows('♥1')
    expect(await site.tab.run('[changes.length, logged]')).toEqual([1, []])
  })

  test('scripts, labels and test tools click once, the empty room does not, and no form notices', async () => {
    await open(`<form onsubmit="thrown.push('submit'); return false">
      <label for="b">Like it</label> <like-button id="b" video="a"></like-button></form>`)
    await site.tab.run(`var heard = []
      for (const capture of [true, false]) {
        addEventListener('click', (event) => event.target === button && heard.push(event.defaultPrevented), capture)
      }
      button.click()
      button.dispatchEvent(new MouseEvent('click', { bubbles: true }))`)
    await point('label')
    await site.until('[toggles, document.activeElement.id]', [3, 'b'])
    await point('like-button')
    await point('like-button', 0.95)
    const [liked, untouched] = [[false, true], [false, false]] // the dispatched event is not cancelable
    await site.until('[toggles, heard, thrown]', [4, [liked, untouched, liked, liked, untouched].flat(), []])
    const valid = '[...form.elements].map((each) => each.checkValidity() && each.validity.valid)'
    expect(await site.tab.run(`var [form] = all('form'); [[...new FormData(form)], ${valid}]`)).toEqual([[], [true]])
  })

  test('disabled, a disabled fieldset and inert stop clicks and focus', async () => {
    await open(`<fieldset><like-button video="a" disabled></like-button></fieldset>`)
    const tries = async (change: string, scripted = 'button.click()') => {
      await site.tab.run(`var [fieldset] = all('fieldset'); toggles = 0; button.blur(); ${change}; ${scripted}`)
      await site.click()
      return site.tab.run('frame().then(() => (button.focus(), [toggles, document.activeElement === button]))')
    }
    expect(await tries('')).toEqual([0, false])
    expect(await tries('button.disabled = false')).toEqual([2, true])
    expect(await tries('fieldset.disabled = true')).toEqual([0, false])
    expect(await tries(`fieldset.disabled = false; button.setAttribute('disabled', 'false')`)).toEqual([2, true])
    expect(await tries('fieldset.inert = true', '')).toEqual([0, false])
  })

  test('a focus trap finds the button, and focus() and blur() reach it', async () => {
    await open(`${site.button}<like-button video="a" tabindex="-1"></like-button>`)
    expect(await site.tab.run(`all('[tabindex]').map(({ tabIndex }) => tabIndex)`)).toEqual([0, -1])
    const focused = `button.shadowRoot.activeElement === part('button')`
    expect(await site.tab.run(`[(button.focus(), ${focused}), (button.blur(), ${focused})]`)).toEqual([true, false])
  })

  test('a click works no link, router, summary or label around the button, and listeners still get it', async () => {
    await open(`<a href="/next"><i>A cat</i> ${site.button}</a>
      <details><summary>${site.button}</summary></details>
      <label><input type="checkbox"> ${site.button}</label>
      <label>${site.button}</label>`)
    // As Angular's routerLink, htmx and swup do, this router ignores defaultPrevented.
    await site.tab.run(`var [routed, heard] = [0, 0]
      addEventListener('click', ({ target }) => (heard += target.matches('like-button')))
      all('a')[0].addEventListener('click', (event) => {
        if (event.ctrlKey || event.metaKey) return
        event.preventDefault()
        routed++
      })`)
    for (const nth of [0, 1, 2, 3]) await site.click(nth)
    await site.tab.run(`all('like-button').forEach((each) => each.click())`)
    await site.until(`[toggles, heard, routed, location.pathname, all('[open], :checked').length]`, [8, 8, 0, '/0', 0])
    await point('i')
    await site.until('[toggles, routed]', [8, 1])
  })

  test('a click does not open a card that respects defaultPrevented', async () => {
    await open(`<div onclick="event.defaultPrevented || opened++"><i>A cat</i> ${site.button}</div>`)
    await site.tab.run('var opened = 0; button.click()')
    await site.click()
    await site.until('[toggles, opened]', [2, 0])
    await point('i')
    await site.until('[toggles, opened]', [2, 1])
  })

  test('a click does not follow a link that a closed shadow root hides', async () => {
    await open(`<div><i>A cat</i> ${site.button}</div>`)
    await site.tab.run(`button.parentNode.attachShadow({ mode: 'closed' }).innerHTML = '<a href="#next"><slot></a>'
      button.click()`)
    await site.click()
    await site.until('[toggles, location.hash]', [2, ''])
    await point('i')
    await site.until('[toggles, location.hash]', [2, '#next'])
  })

  test("a label's text works its first control, as with a native button, unless the label names another", async () => {
    const box = '<input type="checkbox">'
    await open(`<label><i>Native</i> <button onclick="toggles++">Like</button> ${box}</label>
      <label><b>First</b> ${site.button} ${box}</label>
      <label for="named"><u>Named</u> ${site.button} <input type="checkbox" id="named"></label>`)
    for (const text of ['i', 'b', 'u']) await point(text)
    await site.until(`[toggles, all(':checked').map(({ id }) => id)]`, [2, ['named']])
  })

  test('a capturing listener stops a like with stopPropagation, and not with preventDefault', async () => {
    await open(site.button)
    await site.tab.run(`var how = 'stopPropagation'; addEventListener('click', (event) => event[how](), true)`)
    await site.click()
    await site.tab.run(`button.click(); how = 'preventDefault'; button.click()`)
    await site.until('toggles', 1)
  })

  test('an element without an end tag warns', async () => {
    await open(`<article><like-button video="a" /><p>The rest</p></article>
      <p><like-counter video="a" /> and the rest of a sentence, which nobody can read.</p>`)
    const warnings = ['</like-button>', '</like-counter>'].map((tag) => expect.stringContaining(tag))
    await site.until('logged.sort()', warnings)
  })

  test('a button that nobody can use says why, once; a visitor who is merely signed out is no problem', async () => {
    site.fault = answering(/config.json/, 200, '{"api":"/dev"}')
    site.user = undefined
    for (const signsIn of [false, true]) {
      await site.visit(log + site.button + site.button + site.script)
      await site.tab.run(`var refused = 0; addEventListener('signedout', () => refused++)`)
      if (signsIn) await site.signIn()
      await site.until(`all('[signed-out]').length`, 2)
      await site.tab.run(`all('like-button').forEach((each) => each.click())`)
      await site.until('[refused, logged]', [2, signsIn ? [] : [expect.stringContaining('COUNTER_GUESTS=on')]])
    }
  })

  test('a click that cannot reach the API says why, once', async () => {
    await site.open('guest', `${log}${site.button}<like-button video="a"></like-button>`)
    site.fault = (request, answer) => request.includes('/dev/') && answer.writeHead(403).end() // without CORS
    await site.tab.run(`all('like-button').forEach((each) => each.click())`)
    await site.until(`[all('[delayed]').length, logged]`, [2, [expect.stringContaining('COUNTER_API_ORIGINS')]])
  })
})
