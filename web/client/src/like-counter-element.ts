import { heart } from './heart.js'
import { LikeCounter } from './index.js'

// The element takes the page's font and color. A page can override them with ::part(heart) and ::part(count).
const look = `
  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }
  :host([hidden]) { display: none }
  :host([stale]) { opacity: 0.6 }
  svg { width: 1.1em; height: 1.1em; fill: #d6336c }
  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }`

const counters = new Map<string, LikeCounter>()

/** Returns the LikeCounter for a gateway. All elements that use this gateway share one LikeCounter. */
export function counterOf(gateway: string): LikeCounter {
  const counter = counters.get(gateway) ?? new LikeCounter(gateway)
  counters.set(gateway, counter)
  return counter
}

// HTMLElement does not exist outside a browser, for example in server-side rendering. There the class extends Object.
const Element = (globalThis.HTMLElement ?? Object) as typeof HTMLElement

/**
 * <like-counter video="cat" gateway="https://likes.example"> shows a heart and the video's likes. While the number may
 * be out of date, the element has the attribute `stale`.
 */
export class LikeCounterElement extends Element {
  static readonly observedAttributes = ['video', 'gateway']
  /** Returns the gateway's URL for an element that has no attribute `gateway`; '' means the page's own origin. */
  static gatewayOf: (element: Element) => string = () => ''
  #stop: (() => void) | undefined

  connectedCallback(): void {
    if (!this.shadowRoot) {
      const style = new CSSStyleSheet() // a Content-Security-Policy may block a <style>, but not this sheet
      style.replaceSync(look)
      const root = this.attachShadow({ mode: 'open' })
      root.adoptedStyleSheets = [style]
      root.innerHTML = `<svg part="heart" viewBox="0 0 24 24" aria-hidden="true"><path d="${heart}"/></svg><span part="count">–</span><i></i>`
    }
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
    count!.textContent = '–'
    const id = this.getAttribute('video')
    const counter = counterOf(this.getAttribute('gateway') ?? LikeCounterElement.gatewayOf(this))
    this.#stop = counter.follow(id ? [id] : [], ({ total, stale }) => {
      count!.textContent = Math.max(0, total).toLocaleString()
      word!.textContent = total === 1 ? ' like' : ' likes'
      this.toggleAttribute('stale', stale)
    })
  }
}
