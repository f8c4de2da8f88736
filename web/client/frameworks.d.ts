// Tells React, Vue and Svelte about <like-counter>. This file imports none of them, and is not compiled from src/:
// only a declaration file may augment a module that is not installed.

/** What a template can bind on <like-counter>. */
export type LikeCounterProps = {
  video?: string | number | null | undefined
  gateway?: string | URL | null | undefined
}

type OnError = ((event: ErrorEvent) => void) | undefined

/** The attributes that a framework allows on a <span>, and those of <like-counter>. */
type LikeCounterAttributes<Elements> = Omit<Elements extends { span: infer Span } ? Span : unknown, 'onerror' | 'onError'> &
  LikeCounterProps & { onerror?: OnError }

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      // React 18 does not turn className into class on a custom element.
      'like-counter': LikeCounterAttributes<IntrinsicElements> & { class?: string | undefined }
    }
  }
}

declare module 'vue' {
  interface GlobalComponents {
    'like-counter': new () => { $props: LikeCounterProps & { onError?: OnError } & Record<string, unknown> }
  }
}

declare module 'svelte/elements' {
  interface SvelteHTMLElements {
    'like-counter': LikeCounterAttributes<SvelteHTMLElements>
  }
}
