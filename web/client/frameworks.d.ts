// Tells React, Vue and Svelte about the elements. This file imports none of them, and is not compiled from src/:
// only a declaration file may augment a module that is not installed.

/** What a template can bind on <like-counter>. */
export type LikeCounterProps = {
  video?: string | number | null | undefined
  ticket?: string | null | undefined
  gateway?: string | URL | null | undefined
  total?: number | string | undefined
  compact?: boolean | undefined
  live?: 'on' | 'off' | undefined
} & { [label in 'label' | `label-${'zero' | 'one' | 'two' | 'few' | 'many'}`]?: string | undefined }

/** What a template can bind on <like-button>. */
export type LikeButtonProps = {
  video?: string | number | null | undefined
  ticket?: string | null | undefined
  gateway?: string | URL | null | undefined
  /** A Viewer of 'like-counter/viewer'. */
  viewer?: { like(id: string): Promise<boolean> } | null | undefined
  pressed?: boolean | undefined
  disabled?: boolean | undefined
  total?: number | string | undefined
  compact?: boolean | undefined
  label?: string | undefined
  subject?: string | undefined
  count?: 'on' | 'off' | undefined
  live?: 'on' | 'off' | undefined
  'delayed-text'?: string | undefined
  'failed-text'?: string | undefined
  'hourly-limit-text'?: string | undefined
  'total-limit-text'?: string | undefined
  'refused-text'?: string | undefined
  'signed-out-text'?: string | undefined
  'ticket-text'?: string | undefined
}

/** What a template can bind on <like-hearts>. */
export type LikeHeartsProps = Pick<LikeButtonProps,
  'video' | 'ticket' | 'gateway' | 'disabled' | 'compact' | 'label' | 'subject' | 'delayed-text' | 'failed-text' | 'ticket-text'>

type OnSignedOut = ((event: Event) => void) | undefined
type OnLikeChange = ((event: CustomEvent<{ video: string; liked: boolean }>) => void) | undefined
type OnTicketNeeded = ((event: CustomEvent<{ video: string }>) => void) | undefined
type OnError = ((event: ErrorEvent) => void) | undefined

/** The attributes that a framework allows on a <span>, with the elements' own event `error`. */
type Attributes<Elements> = Omit<Elements extends { span: infer Span } ? Span : unknown, 'onerror' | 'onError'> & { onerror?: OnError; onticketneeded?: OnTicketNeeded }
type LikeCounterAttributes<Elements> = Attributes<Elements> & LikeCounterProps
type LikeButtonAttributes<Elements> = Attributes<Elements> & LikeButtonProps & { onsignedout?: OnSignedOut; onlikechange?: OnLikeChange }

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      // React 18 does not turn className into class on a custom element.
      'like-counter': LikeCounterAttributes<IntrinsicElements> & { class?: string | undefined }
      'like-button': LikeButtonAttributes<IntrinsicElements> & { class?: string | undefined }
      'like-hearts': Attributes<IntrinsicElements> & LikeHeartsProps & { class?: string | undefined }
    }
  }
}

declare module 'vue' {
  interface GlobalComponents {
    'like-counter': new () => { $props: LikeCounterProps & { onError?: OnError; onTicketneeded?: OnTicketNeeded } & Record<string, unknown> }
    'like-button': new () => { $props: LikeButtonProps & { onError?: OnError; onTicketneeded?: OnTicketNeeded; onSignedout?: OnSignedOut; onLikechange?: OnLikeChange } & Record<string, unknown> }
    'like-hearts': new () => { $props: LikeHeartsProps & { onError?: OnError; onTicketneeded?: OnTicketNeeded } & Record<string, unknown> }
  }
}

declare module 'svelte/elements' {
  interface SvelteHTMLElements {
    'like-counter': LikeCounterAttributes<SvelteHTMLElements>
    'like-button': LikeButtonAttributes<SvelteHTMLElements>
    'like-hearts': Attributes<SvelteHTMLElements> & LikeHeartsProps
  }
}
