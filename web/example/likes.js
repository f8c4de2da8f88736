// The counter has this module to itself: while the gateway is down, it waits, and nothing else in it runs.
const gateway = 'http://localhost:8000'
const pause = () => new Promise((done) => setTimeout(done, 10_000))
// A browser remembers a failed import, so each further try has another address.
const load = (query = '') => import(`${gateway}/like-button.js${query}`).catch(() => pause().then(() => load(`?${Date.now()}`)))
const { LikeButtonElement, Viewer } = await load()

LikeButtonElement.viewer = new Viewer({
  gateway,
  token: async () => {
    const answer = await fetch('/like-token')
    if (!answer.ok) throw new Error(`status ${answer.status}`)
    return answer.text() // empty if nobody is signed in
  },
})
