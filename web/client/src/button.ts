// Defines the element <like-button>.

import { LikeButtonElement } from './like-button-element.js'

const elements = globalThis.customElements
if (elements && !elements.get('like-button')) elements.define('like-button', LikeButtonElement)

declare global {
  interface HTMLElementTagNameMap {
    'like-button': LikeButtonElement
  }
}

export { LikeButtonElement }
export { LikeError, Viewer } from './viewer.js'
export type { LikeButtonProps } from '../frameworks.js'
