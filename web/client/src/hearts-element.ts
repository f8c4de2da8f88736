// Defines the element <like-hearts>.

import { define } from './dom.js'
import { LikeHeartsElement as Own } from './like-hearts-element.js'

const LikeHeartsElement = define('like-hearts', Own)
type LikeHeartsElement = Own

declare global {
  interface GlobalEventHandlersEventMap {
    ticketneeded: CustomEvent<{ video: string }>
  }
  interface HTMLElementTagNameMap {
    'like-hearts': LikeHeartsElement
  }
}

export { LikeHeartsElement }
export type { LikeHeartsProps } from '../frameworks.js'
