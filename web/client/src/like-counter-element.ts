import { counterOf } from './counters.js'
import { draw, heartIcon, isOff, languageOf, markTicket, part, reflect, report, totalOf, upgrade, whileVisible, written } from './dom.js'
import type { VideoId } from './ids.js'
import type { LikeCounter } from './index.js'
import { isAstray, noGateway } from './no-gateway.js'
import { trimmed } from './requests.js'
import { VideoElement } from './video-element.js'

type State = { total?: number; stale?: boolean; error?: Error }

// The element takes the page's font and color. A page can override them with ::part(heart) and ::part(count).
// The element is positioned, since its hidden word would otherwise escape a box that scrolls, and widen the page.
const look =
  ':host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}' +
  ':host([hidden]){display:none!important}' +
  ':host([stale]){opacity:.6}' +
  'svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}' +
  'i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}'

/** Reports whether an error may come from a wrong address. The client's own errors, as for an id, are plain ones. */
const missesGateway = ({ cause, name }: Error): boolean => (cause instanceof Response ? isAstray(cause.status) : name !== 'Error')

/**
 * <like-counter video="cat" gateway="https://likes.example"> shows a heart and the video's likes. While the number may
 * be out of date, the element has the attribute `stale`. If there is no number to show, the attribute `error` has the
 * reason, and the element fires the event `error`, which is logged unless a listener calls preventDefault.
 * While it needs a new `ticket`, it has the attribute `needs-ticket`, and it fires `ticketneeded` when that begins.
 * It starts from the number in the attribute `total`. With live="off", it reads the number once.
 * Screen readers say `label` after the number, or the attribute for the number's plural form, such as `label-one`.
 */
export class LikeCounterElement extends VideoElement {
  static readonly observedAttributes = ['video', 'ticket', 'gateway', 'live', 'total', 'compact', 'lang', 'stale', 'error',
    'label', 'label-zero', 'label-one', 'label-two', 'label-few', 'label-many']
  /** Returns the gateway's URL for an element that has no attribute `gateway`; '' means the page's own origin. */
  static gatewayOf: (element: Element) => string = () => ''
  #stop: (() => void) | undefined
  #followed: { id?: VideoId | undefined; counter?: LikeCounter } = {}
  #state: State = {}
  #given: number | undefined // the attribute `total`, unless it was written for another video

  connectedCallback(): void {
    upgrade(this, ['video', 'ticket', 'gateway'])
    if (!this.shadowRoot) draw(this, look, heartIcon(), part('span', 'count'), document.createElement('i'))
    this.#follow()
  }

  disconnectedCallback(): void {
    this.#stop?.()
    this.#stop = undefined
  }

  attributeChangedCallback(name: string, old: string | null, value: string | null): void {
    if (name === 'total') this.#given = totalOf(value)
    if (!this.#stop) return
    if (name === 'video' || name === 'gateway' || name === 'live') this.#follow()
    else if (name === 'ticket') this.#offerTicket()
    else if (value !== old) this.#show(this.#state) // a framework may have reset `stale` or `error`
  }

  #follow(): void {
    this.#stop?.()
    const id = this.videoId
    const gateway = trimmed(this.gateway ?? LikeCounterElement.gatewayOf(this))
    const counter = counterOf(gateway)
    const last = this.#followed
    this.#followed = { id, counter }
    this.#offerTicket()
    if (last.id !== undefined && id !== last.id) this.#given = undefined
    this.#show(id === last.id && counter === last.counter ? this.#state : {}) // a moved element keeps its number
    const stop = counter.followTotals(id === undefined ? [] : [id], (likes) => this.#show(likes), (error) => {
      this.#show({ ...this.#state, stale: (this.#state.total ?? this.#given) !== undefined, error })
      report(this, error, missesGateway(error) ? noGateway(gateway) : undefined)
    }, { live: !isOff(this, 'live') })
    const unwatch = id === undefined ? undefined : whileVisible(this, () => counter.prefer(id))
    this.#stop = () => {
      stop()
      unwatch?.()
    }
  }

  /** Waits until the page has made all its changes, since it may write the ticket of the next video before its id. */
  #offerTicket(): void {
    queueMicrotask(() => {
      const { id, counter } = this.#followed
      if (id !== undefined) counter!.setTicket(id, this.ticket)
    })
  }

  #show(state: State): void {
    markTicket(this, state.error, this.#state.error)
    const { total = this.#given, stale, error } = (this.#state = state)
    const [count, word] = this.shadowRoot!.querySelectorAll('span, i')
    count!.textContent = written(this, total)
    word!.textContent = total === undefined ? '' : ` ${this.#word(Math.max(0, total))}`
    this.toggleAttribute('stale', !!stale)
    reflect(this, 'error', error?.message)
  }

  #word(total: number): string {
    const label = this.getAttribute('label')
    if (label === null) return total === 1 ? 'like' : 'likes'
    return this.getAttribute(`label-${new Intl.PluralRules(languageOf(this)).select(total)}`) ?? label
  }
}
