import { heartIcon, part } from './dom.js'
import { gatherFor } from './taps.js'

// The hearts start at the count's end, and lie over the page without taking its clicks. The margin is for their
// sway, which would otherwise widen the page. A light edge keeps them apart from each other, and from a video.
export const risingLook =
  '[part=rising]{position:relative;z-index:1;width:1.5em;height:1.5em;margin-inline-end:1.5em;flex:none;pointer-events:none}' +
  '[part=rising] svg{position:absolute;inset:0;width:100%;height:100%;opacity:0;stroke:#fffc;stroke-width:1}'

const mostAtOnce = 24 // hearts in the air; more would only cover each other
const keptForOwn = 4 // of those
const mostOfOthers = 10 // of one change of the total

/** The hearts that rise beside a count. */
export class Rising {
  readonly region = part('span', 'rising')

  /**
   * Lets hearts rise, unless the visitor prefers reduced motion. The visitor's `own` is larger. The first sets off at
   * once, and the others evenly over the time in which their visitor has gathered them.
   */
  add(count: number, own: boolean): void {
    if (document.hidden || !globalThis.matchMedia?.('(prefers-reduced-motion:no-preference)').matches) return
    const room = mostAtOnce - this.region.childElementCount - (own ? 0 : keptForOwn)
    const hearts = Math.min(count, mostOfOthers, room)
    for (let i = 0; i < hearts; i++) this.#launch(own, (gatherFor * i) / hearts)
  }

  #launch(own: boolean, delay: number): void {
    const heart = heartIcon()
    heart.setAttribute('part', 'rising-heart')
    const [sway, size, height] = [2 * Math.random() - 1, own ? 1.15 : 0.65 + 0.3 * Math.random(), 6 + 2 * Math.random()]
    const at = (x: number, y: number, scale: number) => `translate(${sway * x}em,${-height * y}em) rotate(${sway * x * 14}deg) scale(${size * scale})`
    if (!own) heart.style.filter = `hue-rotate(${Math.round(80 * Math.random() - 45)}deg) brightness(1.2)`
    this.region.append(heart)
    const flight = heart.animate([
      { transform: at(0, 0, 0.3), opacity: 0 },
      { transform: at(0.7, 0.16, 1), opacity: 1, offset: 0.12 },
      { transform: at(1.3, 0.62, 1), opacity: 0.85, offset: 0.58 },
      { transform: at(0.7, 1, 0.85), opacity: 0 },
    ], { duration: 1800 + 600 * Math.random(), delay })
    flight.onfinish = flight.oncancel = () => heart.remove()
  }
}
