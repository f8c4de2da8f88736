// Defines the element <like-counter>.

import { LikeCounterElement } from './like-counter-element.js'

const elements = globalThis.customElements
if (elements && !elements.get('like-counter')) elements.define('like-counter', LikeCounterElement)

declare global {
  interface HTMLElementTagNameMap {
    'like-counter': LikeCounterElement
  }
}

export { LikeCounterElement }
export type { LikeCounterProps } from '../frameworks.js'
