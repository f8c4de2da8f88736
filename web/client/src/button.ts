// Defines the element <like-button>.

import { define } from './dom.js'
import { LikeButtonElement as Own, type LikeChange } from './like-button-element.js'

const LikeButtonElement = define('like-button', Own)
type LikeButtonElement = Own

declare global {
  interface HTMLElementTagNameMap {
    'like-button': LikeButtonElement
  }
  interface GlobalEventHandlersEventMap {
    likechange: CustomEvent<LikeChange>
    ticketneeded: CustomEvent<{ video: string }>
  }
}

export { LikeButtonElement, type LikeChange }
export { LikeError, Viewer } from './viewer.js'
export type { LikeButtonProps } from '../frameworks.js'
