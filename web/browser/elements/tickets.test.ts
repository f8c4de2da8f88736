import { createHmac } from 'node:crypto'
import { expect, test } from 'vitest'
import { eventually } from '../sight'
import { answering, inBrowsers, site } from './site'

const ticketSecret = 'a secret that is long enough for tickets'

/** Returns a ticket that lasts some seconds. */
function ticket(id: string, life = 3600): string {
  const expiry = Math.ceil(Date.now() / 1000) + life
  return `${expiry}.${createHmac('sha256', ticketSecret).update(`${expiry}.${id}`).digest('base64url')}`
}

const element = (name: string, id: string, text = ticket(id)) => `<${name} video="${id}" ticket="${text}"></${name}>`
const needy = `all('[needs-ticket]').map(({ video }) => video)`
const listen = `<script>var needed = []; addEventListener('ticketneeded', ({ detail }) => needed.push(detail.video))</script>`

inBrowsers({ main: false, settings: { COUNTER_TICKET_SECRET: ticketSecret, COUNTER_LISTINGS: 'auto' } }, () => {
  test('a wrong or missing ticket stops only its own element, until it gets a new one', async () => {
    const [wrong, none] = [`${site.id}, wrong`, `${site.id}-none`]
    await site.open('guest', listen + element('like-button', site.id) + element('like-button', wrong, ticket('other')) + element('like-counter', none, ''))
    await site.shows('0 – –')
    await site.until(`[${needy}, needed.sort()]`, [[wrong, none], [wrong, none]])
    await site.click()
    await site.click(1)
    await site.until(`part('message', 1).textContent`, 'Reload the page to like.')
    await site.shows('♥1 – –')
    await site.tab.run(`all('like-button')[1].ticket = '${ticket(wrong)}', all('like-counter')[0].ticket = '${ticket(none)}'`)
    await site.shows('♥1 0 0')
    await site.until(`all('[needs-ticket], [error], [stale]').length`, 0)
    await site.click(1)
    await site.shows('♥1 ♥1 0')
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

  test("a guest's like moves to the account on a page without its ticket", async () => {
    await site.open('guest', element('like-button', site.id))
    await site.click()
    await site.shows('♥1')
    await site.open('user', element('like-button', `${site.id}-other`))
    await eventually(() => site.likesOf(site.user!)).toEqual([site.id])
  })
})
