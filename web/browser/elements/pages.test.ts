import { readFileSync } from 'node:fs'
import { createElement } from 'react'
import { renderToString } from 'react-dom/server'
import { expect, test } from 'vitest'
import { useLikeButton } from '../../client/src/react'
import { Viewer } from '../../client/src/viewer'
import { bundle } from '../bundle'
import { axe } from '../checks'
import { eventually } from '../sight'
import { answering, inBrowsers, site, sizeRule } from './site'

// These tests put the elements into the pages of a site, which renders, rewrites and extends them.

const reads = /^GET \/(totals|viewers)/
const asked = () => eventually(() => site.requests.join()).toContain('GET /viewers')
const seen = () => site.tab.run('frame().then(() => [...seen])')

inBrowsers({ main: false }, () => {
  test('the elements start from what the server rendered, in the page’s language, and move nothing', async () => {
    await site.like(site.user!)
    await site.visit(`
      <p><like-button video="${site.id}" pressed total="1402">♥ 1,402</like-button> <b>after</b></p>
      <p lang="de"><like-button video="a" pressed="false" total="1402"></like-button> <b>after</b></p>
      <p lang="not a tag"><like-button video="b" total="1402" compact></like-button> <b>after</b></p>
      <p lang="de_DE"><like-counter video="${site.id}" total="12345"></like-counter> <b>after</b></p>
      <p><like-counter video="b" total="2500000" compact></like-counter> <b>after</b></p>`)
    const places = () => site.tab.run(`all('b').map((b) => b.getBoundingClientRect().toJSON())`)
    const before = await places()
    const release = site.hold(reads)
    await site.signIn()
    await asked()
    expect(await seen()).toEqual(['♥1,402 1.402 1.4K 12.345 2.5M'])
    expect(await places()).toEqual(before)
    release()
    await site.shows('♥1 0 0 1 0')
    expect(await places()).toEqual(before)
  })

  test.for(['ltr', 'rtl'])('with the manual’s rules, the elements move nothing, and stay in boxes that scroll: %s', async (dir) => {
    const manual = ['../../client/README.md', '../../../docs/button.md'].map((path) => readFileSync(new URL(path, import.meta.url), 'utf8')).join()
    for (const [, rule] of manual.matchAll(/<style>(like-.*)<\/style>/g)) expect(sizeRule).toContain(rule)
    const both = `${site.button} <b>a</b> <like-counter video="${site.id}"></like-counter> <b>b</b>`
    const cards = `<div style="flex: none; width: 250px">${both}</div>`.repeat(40)
    await site.visit(`<style>html { direction: ${dir} }</style>
      <p style="line-height: 2"><like-counter video="${site.id}"></like-counter> <b>c</b></p>
      <div style="display: flex; overflow-x: auto">${cards}</div><div style="height: 100px; overflow-y: auto">${cards}</div>`)
    const layout = () => site.tab.run(`frame().then(() => [all('html')[0].scrollWidth, all('html')[0].scrollHeight, all('b').map((b) => [b.offsetLeft, b.offsetTop]).join(' ')])`)
    const before = await layout()
    site.fault = answering(/\/totals/, 200, JSON.stringify({ totals: { [site.id]: 888_888 }, stale: false }))
    await site.signIn()
    await site.until(`[...new Set(shown().split(' '))]`, ['888,888'])
    expect(await layout()).toEqual(before)
  })

  test('the word after a count can be translated, in each plural form', async () => {
    const polish = 'lang="pl" label="polubień" label-one="polubienie" label-few="polubienia"'
    const elements = [[1, ''], [2, 'lang="de" label="Likes"'], [1, polish], [22, polish], [5, polish]]
    await site.visit(elements.map(([total, words]) => `<like-counter total="${total}" ${words}></like-counter>`).join('') + site.script)
    await site.until(`all('like-counter').map(({ shadowRoot }) => shadowRoot?.textContent)`, ['1 like', '2 Likes', '1 polubienie', '22 polubienia', '5 polubień'])
  })

  test('a button keeps its state when the page is rewritten in place, and gives none to another video', async () => {
    await site.visit(`<p><like-button video="${site.id}" total="0"></like-button></p><p></p>`)
    await site.signIn()
    await site.click()
    await eventually(() => site.tab.run('changes')).toEqual([{ video: site.id, liked: true }])
    await site.shows('♥1')
    site.hold(reads)
    await site.tab.run(`
      window.button = document.querySelector('like-button')
      window.morph = (attributes) => {
        for (const [name, value] of Object.entries(attributes)) if (button.getAttribute(name) !== value) button.setAttribute(name, value)
        for (const name of button.getAttributeNames()) if (!(name in attributes)) button.removeAttribute(name)
      }
      seen.clear()`)
    for (const change of [
      `morph({ video: '${site.id}', total: '7' })`,
      `document.querySelector('p + p').append(button)`,
      `button.outerHTML = '<like-button video="${site.id}" total="0"></like-button>'; button = document.querySelector('like-button')`,
      `button.remove(); new Promise((done) => setTimeout(done, 100)).then(() => document.querySelector('p').append(button))`,
    ]) {
      await site.tab.run(`Promise.resolve(eval(${JSON.stringify(change)})).then(() => 0)`)
      expect([await seen(), await site.tab.run(`all('[pressed]').length`)], change).toEqual([['♥1'], 1])
    }
    for (const [change, expected] of [
      [`morph({ total: '5', video: 'second' })`, '5'],
      [`morph({ pressed: '', video: 'third', total: '9' })`, '♥9'],
      [`morph({ pressed: '', video: 'pressed-too', total: '8' })`, '♥8'],
      [`button.video = 'fourth'`, '–'],
    ]) {
      await site.tab.run(`seen.clear(); ${change}`)
      expect(await seen(), change).toEqual([expected])
    }
  })

  test('in a link, a button likes and stays; it tells once of clicks that are confirmed together', async () => {
    await site.visit(`<a href="/next">A cat ${site.button}</a>${site.button}`)
    await site.signIn()
    for (const times of [3, 2]) {
      await site.tab.run(`(async () => { for (let i = 0; i < ${times}; i++) await part('button').click() })()`)
      await site.shows('♥1 ♥1')
    }
    await site.click()
    await site.until('[changes, location.pathname]', [[{ video: site.id, liked: true }, { video: site.id, liked: false }], '/0'])
  })

  test('a delayed click says so in the page’s words, moves nothing, and is sent when the browser is online', async () => {
    await site.open('user', `<h1>Videos</h1><like-button video="${site.id}" delayed-text="<b>Später</b>"></like-button><p>The next row</p>`)
    const before = await site.tab.run(`all('p')[0].offsetTop`)
    site.fault = (request, answer) => request.includes('/dev/') && answer.destroy()
    await site.click()
    await site.until(`[said, all('p')[0].offsetTop, changes, all('[pressed][delayed]').length]`, ['<b>Später</b>', before, [], 1])
    expect(await site.tab.run(`${axe}; axe.run().then(({ violations }) => violations.map(({ id }) => id))`)).toEqual([])
    site.fault = undefined
    await site.tab.run(`dispatchEvent(new Event('online'))`)
    await site.until(`[changes.length, all('[delayed]').length, part('status').textContent]`, [1, 0, ''])
  })

  test('a failing token route is logged once for all buttons', async () => {
    await site.visit(Array.from({ length: 30 }, (_, i) => `<like-button video="failing-${i}"></like-button>`).join(''))
    await site.tab.run('window.errors = []; console.error = (error) => errors.push(error.message); 0')
    await site.signIn(`() => Promise.reject(new Error('status 500'))`)
    await site.until(`all('[error]').length`, 30)
    expect(await site.tab.run('errors')).toEqual([expect.stringContaining('status 500')])
  })

  test('a long feed streams the videos that are visible', async () => {
    await site.visit('')
    const streams = () => site.requests.filter((request) => request.includes('/stream?'))
    await site.signIn()
    for (let n = 0; n < 500; n += 20) {
      const rows = Array.from({ length: 20 }, (_, i) => `<p><like-button video="${site.id}-${n + i}"></like-button></p>`).join('')
      await site.tab.run(`all('main')[0].insertAdjacentHTML('beforeend', '${rows}')`)
      await site.until(`part('count', ${n + 19}).textContent`, '0')
    }
    const streamed = () => streams().at(-1)!.split(/[=,&]/)
    await site.tab.run(`all('like-button')[499].scrollIntoView()`)
    await eventually(streamed).toContain(`${site.id}-499`)
    expect(streamed()).not.toContain(`${site.id}-0`)
    expect(new Set(streams()).size).toBe(streams().length)
    await site.like('bob', `${site.id}-499`)
    await site.until(`part('count', 499).textContent`, '1')
  })

  test('after React has hydrated a page, the element and the hook show the server’s state, and work', async () => {
    await site.like(site.user!)
    // The server and the browser run the same component.
    const component = `({ viewer }) => {
      const { liked, total } = useLikeButton(viewer, '${site.id}', { liked: true, total: 41 })
      return h('p', null, h('output', null, liked + ' ' + total), h('like-button', { video: '${site.id}', pressed: true, total: 41 }))
    }`
    const App = new Function('h', 'useLikeButton', `return ${component}`)(createElement, useLikeButton) as (props: { viewer: Viewer }) => null
    const app = `
      import { createElement as h } from 'react'
      import { hydrateRoot } from 'react-dom/client'
      import { LikeButtonElement, Viewer } from '../client/src/button'
      import { useLikeButton } from '../client/src/react'
      const viewer = (LikeButtonElement.viewer = new Viewer({ gateway: '${site.gateway}', token: () => '${site.token(site.user!)}' }))
      window.errors = []
      hydrateRoot(document.querySelector('main'), h(${component}, { viewer }), { onRecoverableError: (error) => errors.push(String(error)) })`
    await site.visit(renderToString(createElement(App, { viewer: new Viewer({ gateway: site.gateway }) })))
    const hook = () => site.tab.run(`all('output')[0].textContent`)
    const release = site.hold(reads)
    await site.tab.run(`(() => { ${await bundle(app)} })()`)
    await asked()
    expect([await seen(), await hook()]).toEqual([['♥41'], 'true 41'])
    release()
    await eventually(hook).toBe('true 1')
    await site.click()
    await eventually(hook).toBe('false 0')
    expect([await site.tab.run('shown()'), await site.tab.run('errors')]).toEqual(['0', []])
  })
})
