import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { bundle } from '../bundle'
import { eventually } from '../sight'
import { answering, inBrowsers, site, ticket, withTickets } from './site'

const element = (name: string, id: string, text = ticket(id)) => `<${name} video="${id}" ticket="${text}"></${name}>`
const recipe = /^renewTickets\([^]*?^}\)$/m.exec(readFileSync(new URL('../../../docs/reference/tickets.md', import.meta.url), 'utf8'))![0]
const renewal = () => `<script type="module">import { renewTickets } from '${site.gateway}/like-button.js'; const gateway = '${site.gateway}'; ${recipe}</script>`
const needy = `all('[needs-ticket]').map(({ video }) => video)`
const listen = `<script>var needed = []; addEventListener('ticketneeded', ({ detail }) => needed.push(detail.video))</script>`

inBrowsers({ main: false, settings: withTickets }, () => {
  test('a wrong or missing ticket stops only its own element, until it gets a new one', async () => {
    const [wrong, none] = [`${site.id}, wrong`, `${site.id}-none`]
    await site.open('guest', listen + element('like-button', site.id) + element('like-button', wrong, ticket('other')) + element('like-counter', none, ''))
    await site.shows('0 – –')
    await site.until(`[${needy}, needed.sort()]`, [[wrong, none], [wrong, none]])
    await site.click()
    await site.click(1)
    await site.until(`part('message', 1).textContent`, 'Reload the page to like.')
    await site.until(`[shown(), all('[delayed]').length]`, ['♥1 ♥– –', 1])
    await site.tab.run(`all('like-button')[1].ticket = '${ticket(wrong)}', all('like-counter')[0].ticket = '${ticket(none)}'`)
    await site.shows('♥1 ♥1 0')
    await site.until(`[all('[needs-ticket], [error], [stale]').length, part('message', 1).textContent]`, [0, ''])
  })

  test('an expired ticket ends the counts of one video, and a new one brings them back', async () => {
    const other = `${site.id}-other`
    await site.open('user', listen + element('like-button', site.id, ticket(site.id, 5)) + element('like-button', other))
    await site.until(`[${needy}, needed]`, [[site.id], [site.id]])
    await site.like('bob', site.id, ticket(site.id))
    await site.like('bob', other, ticket(other))
    await site.until(`[part('count', 1).textContent, part('count').textContent === '1', all('[stale]').length <= 1]`, ['1', false, true])
    await site.tab.run(`all('like-button')[0].ticket = '${ticket(site.id)}'`)
    await site.shows('1 1')
    await site.like('cy', site.id, ticket(site.id))
    await site.shows('2 1')
    expect(await site.tab.run(needy)).toEqual([])
  })

  test("with the manual's function, a feed of expired tickets asks once, and a click outlasts the site's failures", async () => {
    const ids = [site.id, ...Array.from({ length: 149 }, (_, i) => `${site.id}-${i}`)]
    await site.visit(ids.map((id) => element('like-button', id, ticket(id, -9))).join('') + renewal())
    await site.signIn()
    await site.shows(ids.map(() => 0).join(' '))
    expect(site.renewals.map((asked) => asked.length)).toEqual([150])

    site.fault = (request, answer) => request.startsWith('PUT') && answering(/./, 403, `{"refused":["${site.id}"]}`)(request, answer)
    site.ticketsFail = true
    await site.click()
    await site.until(`part('message').textContent`, 'Not sent yet. It will be sent later.')
    site.fault = undefined
    site.ticketsFail = false
    await site.until(`[shown().slice(0, 4), all('[pending], [error]').length, part('message').textContent]`, ['♥1 0', 0, ''])
    expect(await site.likesOf(site.user!)).toEqual([site.id])
  })

  test('in React, both hooks get their tickets from one call', async () => {
    const app = await bundle(`
      import { createElement as h, StrictMode } from 'react'
      import { createRoot } from 'react-dom/client'
      import { LikeCounterContext, useLikeButton, useLikes } from '../client/src/react'
      import { renewTickets } from '../client/src/renewal'
      import { Viewer } from '../client/src/viewer'
      const gateway = '${site.gateway}'
      const viewer = new Viewer({ gateway, token: async () => (await fetch('/token')).text() })
      ${recipe}
      function Page() {
        const { liked, total, pending, toggle } = useLikeButton(viewer, '${site.id}', { ticket: '${ticket(site.id, -9)}' })
        const [other] = useLikes('${site.id}-other')
        return h('button', { onClick: toggle }, [liked, total, pending, other?.total].join(' '))
      }
      createRoot(all('main')[0]).render(h(StrictMode, null, h(LikeCounterContext.Provider, { value: viewer.counter }, h(Page))))`)
    await site.visit('')
    await site.tab.run(`(() => { 'use strict'; ${app} })()`)
    await site.until(`all('button')[0]?.textContent`, 'false 0 false 0')
    await site.tab.run(`all('button')[0].click()`)
    await site.until(`all('button')[0].textContent`, 'true 1 false 0')
    expect(site.renewals).toEqual([[site.id, `${site.id}-other`]])
  })

  test('with only `ticketneeded`, the first click of an old tab waits for its ticket', async () => {
    await site.visit(`${listen}<like-button video="${site.id}" count="off" ticket="${ticket(site.id, -9)}"></like-button>`)
    await site.signIn()
    await site.tab.run(`addEventListener('ticketneeded', ({ target }) => setTimeout(() => (target.ticket = '${ticket(site.id)}'), 500))`)
    await site.click()
    await site.until('changes', [{ video: site.id, liked: true }])
  })

  test('one ticket only likes, and another only sees', async () => {
    await site.open('user', element('like-button', site.id, ticket(site.id, 600, 'l')) + element('like-counter', site.id, ticket(site.id, 900, 's')))
    await site.click()
    await site.shows('♥1 1')
  })

  test('an unsent click keeps its ticket', async () => {
    await site.open('user', element('like-button', site.id))
    site.fault = answering(/^PUT/, 503)
    await site.click()
    await site.until(`all('[delayed]').length`, 1)
    await site.visit('')
    site.fault = undefined
    await site.signIn()
    await eventually(() => site.likesOf(site.user!)).toEqual([site.id])
  })

  test("a guest's likes move to the account on a page without a button, with one call for their tickets", async () => {
    const ids = [site.id, `${site.id}-other`]
    await site.open('guest', ids.map((id) => element('like-button', id)).join(''))
    for (const nth of [0, 1]) await site.click(nth)
    await site.shows('♥1 ♥1')
    await site.visit(renewal())
    await site.signIn()
    await site.until(`Object.keys(localStorage).filter((key) => key.includes(' guest '))`, [])
    expect([await site.likesOf(site.user!), site.renewals.map((asked) => asked.sort())]).toEqual([ids, [ids]])
  })

  test("a guest's like of a frozen video stays the guest's, shows as the user's, and moves once it has a ticket", async () => {
    await site.open('guest', element('like-button', site.id))
    await site.click()
    await site.shows('♥1')
    await site.open('user', element('like-button', site.id, ticket(site.id, 3600, 's')))
    await site.shows('♥1')
    expect([await site.likesOf(site.user!), await site.tab.run(`all('[needs-ticket], [error]').length`)]).toEqual([[], 0])
    await site.tab.run(`all('like-button')[0].ticket = '${ticket(site.id)}'`)
    await site.until(`Object.keys(localStorage).filter((key) => key.includes(' guest '))`, [])
    await site.shows('♥1')
    expect(await site.likesOf(site.user!)).toEqual([site.id])
  })

  test("a user who leaves while the guest's like moves counts once", async () => {
    const total = async () => (await (await fetch(`${site.gateway}/videos/${site.id}/likes?ticket=${ticket(site.id)}`)).json()).total as number
    await site.open('guest', element('like-button', site.id))
    await site.click()
    await site.shows('♥1')
    await site.visit(renewal())
    site.hold(/^GET .viewers.me.likes.ids=.*after=/)
    await site.signIn()
    await eventually(total).toBe(2)
    await site.visit('')
    await eventually(total).toBe(1)
    expect(await site.likesOf(site.user!)).toEqual([site.id])
  })
})
