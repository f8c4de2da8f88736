// Defines the element <like-counter>.

import { define } from './dom.js'
import { LikeCounterElement as Own } from './like-counter-element.js'

const LikeCounterElement = define('like-counter', Own)
type LikeCounterElement = Own

declare global {
  interface GlobalEventHandlersEventMap {
    ticketneeded: CustomEvent<{ video: string }>
  }
  interface HTMLElementTagNameMap {
    'like-counter': LikeCounterElement
  }
}

export { LikeCounterElement }
export type { LikeCounterProps } from '../frameworks.js'
