import { counterOf } from './counters.js'
import { adopt, Element, heartIcon, part, reflect, report, upgrade } from './dom.js'
import type { VideoId } from './ids.js'

// The element takes the page's font and color. A page can override them with ::part(heart) and ::part(count).
const look = `
  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }
  :host([hidden]) { display: none }
  :host([stale]) { opacity: 0.6 }
  svg { width: 1.1em; height: 1.1em; fill: #d6336c }
  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }`

/**
 * <like-counter video="cat" gateway="https://likes.example"> shows a heart and the video's likes. While the number may
 * be out of date, the element has the attribute `stale`. If there is no number to show, the attribute `error` has the
 * reason, and the element fires the event `error`, which is logged unless a listener calls preventDefault.
 */
export class LikeCounterElement extends Element {
  static readonly observedAttributes = ['video', 'gateway']
  /** Returns the gateway's URL for an element that has no attribute `gateway`; '' means the page's own origin. */
  static gatewayOf: (element: Element) => string = () => ''
  #stop: (() => void) | undefined
  #assigned: VideoId | null | undefined // kept as it came, so that a rounded number or an object is refused

  /** The attribute `video`. */
  get video(): string | null {
    return this.getAttribute('video')
  }

  set video(id: VideoId | null | undefined) {
    this.#assigned = id
    reflect(this, 'video', id)
  }

  /** The attribute `gateway`. */
  get gateway(): string | null {
    return this.getAttribute('gateway')
  }

  set gateway(url: string | URL | null | undefined) {
    reflect(this, 'gateway', url)
  }

  connectedCallback(): void {
    upgrade(this, LikeCounterElement.observedAttributes)
    if (!this.shadowRoot) adopt(this, look).append(heartIcon(), part('span', 'count'), document.createElement('i'))
    this.#follow()
  }

  disconnectedCallback(): void {
    this.#stop?.()
    this.#stop = undefined
  }

  attributeChangedCallback(): void {
    if (this.#stop) this.#follow()
  }

  #follow(): void {
    this.#stop?.()
    const [count, word] = this.shadowRoot!.querySelectorAll('span, i')
    const show = (number: string, unit: string, stale: boolean) => {
      count!.textContent = number
      word!.textContent = unit
      this.toggleAttribute('stale', stale)
      this.removeAttribute('error')
    }
    show('–', '', false)
    const id = this.video
    const counter = counterOf(this.gateway ?? LikeCounterElement.gatewayOf(this))
    this.#stop = counter.follow(
      id ? [id === String(this.#assigned) ? (this.#assigned ?? id) : id] : [],
      ({ total, stale }) => show(Math.max(0, total).toLocaleString(), total === 1 ? ' like' : ' likes', stale),
      (error) => report(this, error),
    )
  }
}
