import { readFileSync } from 'node:fs'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { eventually } from '../sight'
import { inBrowsers, nightly, site } from './site'

// A visitor clicks and goes on, at the pace of one server. test/next-page.test.ts tries more moments, under fake time.

const oneServer = readFileSync(new URL('../../../deploy/one-server/settings.env', import.meta.url), 'utf8')
const settings = Object.fromEntries(oneServer.match(/^\w+(_INTERVAL|_PARTITIONS)=.*/gm)!.map((line) => line.split('=')))

const ways = {
  link: `document.links[0].click()`,
  reload: `location.reload()`,
  back: `history.back()`,
  tab: `open(document.links[0].href, '_blank', 'noopener')`,
}

/** How the visitor goes on, and when: before the click's answer, or some milliseconds after the click. */
type Move = [way: keyof typeof ways, moment: 'unanswered' | number]
type Case = { as: 'guest' | 'user'; like: Move; unlike: Move }

/** What the buttons of a quiet and a busy video show. A user's hearts count only once the page has a token. */
type Frame = { hearts: boolean[]; quiet: number | null; busy: number | null; pending: boolean }

/** A page films its buttons until they are clicked. The film is in the storage, where the test's tab finds it. */
const filming = `<script>
  var film = []
  var picture = () => {
    const [quiet, busy] = [0, 1].map((nth) => parseInt(part('count', nth).textContent))
    const hearts = window.awaitsToken ? [] : [0, 1].map((nth) => part('button', nth).getAttribute('aria-pressed') === 'true')
    return JSON.stringify({ hearts, quiet, busy, pending: all('[pending]').length > 0 })
  }
  void (function shoot() {
    if (film && shown() && picture() !== film.at(-1)) {
      film.push(picture())
      localStorage.film = '[' + film + ']'
    }
    requestAnimationFrame(shoot)
  })()
  addEventListener('pageshow', ({ persisted }) => persisted && (film = []))
  addEventListener('storage', ({ key }) => key === 'done' && close())
</script>`

function page(as: Case['as']): string {
  const signIn = `<script type="module">
    import { LikeButtonElement, Viewer } from '${site.gateway}/like-button.js'
    window.awaitsToken = true
    const token = () => fetch('/token').then((answer) => answer.text()).finally(() => (awaitsToken = false))
    LikeButtonElement.viewer = new Viewer({ gateway: '${site.gateway}', token })
  </script>`
  return `${site.button}<like-button video="${site.id}-busy"></like-button><a href="/0">Next</a>${filming}${as === 'user' ? signIn : site.script}`
}

/** Waits until the film ends with numbers and hearts, and with `settled` until no click is pending. Returns the film. */
async function filmed(settled: boolean): Promise<Frame[]> {
  let film: Frame[] = []
  await eventually(async () => {
    film = JSON.parse(await site.tab.run<string>('localStorage.film'))
    return film.at(-1)
  }).toEqual({ hearts: [expect.any(Boolean), expect.any(Boolean)], quiet: expect.any(Number), busy: expect.any(Number), pending: settled ? false : expect.any(Boolean) })
  return film
}

async function clickAndGo(as: Case['as'], liked: boolean, [way, moment]: Move): Promise<void> {
  await site.visit(page(as))
  await site.tab.run(`customElements.whenDefined('like-button').then(() => Promise.all(all('like-button').map(({ viewer, video }) =>
    new Promise((done) => viewer.follow(video, ({ liked, total }) => liked === ${!liked} && total >= 0 && done(), { count: false })))))`)
  await site.tab.run(`film = undefined
    localStorage.removeItem('film')
    all('like-button')[0].addEventListener('click', () => {
      part('button', 1).click()
      setTimeout(() => {
        localStorage.left = picture()
        ${ways[way]}
      }, ${moment === 'unanswered' ? 100 : moment})
    })`)
  const answer = moment === 'unanswered' ? site.hold(/^(PUT|POST|DELETE)/) : undefined
  await site.click()
  await filmed(false)
  answer?.()
  await site.counts(Number(liked))
  const film = [JSON.parse(await site.tab.run<string>('localStorage.left')) as Frame, ...(await filmed(true))]
  const busy = film.flatMap(({ busy }) => busy ?? [])
  const story = `${way}: ${JSON.stringify(film)}`
  expect(new Set(film.flatMap(({ hearts }) => hearts)), story).toEqual(new Set([liked]))
  expect(new Set(film.flatMap(({ quiet }) => quiet ?? [])), story).toEqual(new Set([Number(liked)]))
  expect(busy, story).toEqual(busy.toSorted((a, b) => a - b))
  await site.tab.run('localStorage.done = Math.random()')
  await site.until('document.hidden', false)
}

const some: Case[] = [
  { as: 'guest', like: ['link', 200], unlike: ['tab', 'unanswered'] },
  { as: 'user', like: ['back', 200], unlike: ['reload', 200] },
]
const moves = Object.keys(ways).flatMap((way) => ['unanswered', 200, 900].map((moment) => [way, moment] as Move))
const all = some.flatMap(({ as }) => moves.map((move) => ({ as, like: move, unlike: move })))

inBrowsers({ main: true, keepsPages: true, settings }, (browser) => {
  // A lone like is committed at once. Only steady likes make it wait for the interval.
  let others: ReturnType<typeof setInterval>
  const likes: Promise<void>[] = []
  beforeEach(() => {
    others = setInterval(() => likes.push(site.like(`other-${likes.length}`, `${site.id}-busy`)), 200)
  })
  afterEach(async () => {
    clearInterval(others)
    await Promise.all(likes)
  })

  test.for(nightly ? all : some)('the next page shows a like and an unlike: %j', async ({ as, like, unlike }) => {
    await site.visit(page(as))
    await filmed(true)
    await clickAndGo(as, true, like)
    await clickAndGo(as, false, unlike)
  })

  // `filmed` keeps asking while the visitor goes back.
  test.runIf(browser === 'webkit')('a script that Back interrupts fails, and does not hang', async () => {
    await site.visit('first')
    await site.visit('second')
    await expect(site.tab.run('new Promise(() => history.back())')).rejects.toThrow()
    await site.until('document.body.textContent', 'first')
  })
})
