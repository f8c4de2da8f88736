import { useEffect, useState, useSyncExternalStore, type RefObject } from 'react'
import type { Store } from './store'

/** Returns a store's value, and redraws the component when the value changes. */
export function useStore<T>(value: Store<T>): T {
  return useSyncExternalStore(value.subscribe, value.get)
}

/** Puts the name of a view before the document's title, while the view is shown. */
export function useTitle(name: string): void {
  useEffect(() => {
    const before = document.title
    document.title = `${name} · ${before}`
    return () => void (document.title = before)
  }, [name])
}

/** Reports whether an element is on the screen or near it. Elements farther away need no redrawing. */
export function useOnScreen(element: RefObject<Element | null>): boolean {
  const [on, setOn] = useState(false)
  useEffect(() => {
    if (!element.current) return
    const observer = new IntersectionObserver((entries) => setOn(entries.some((e) => e.isIntersecting)), {
      rootMargin: '25%',
    })
    observer.observe(element.current)
    return () => observer.disconnect()
  }, [element])
  return on
}

/**
 * Returns a part of a store's value. The component is redrawn only when that part changes. For an unchanged value, the
 * function `part` must return the same result each time (by Object.is), not a new object.
 */
export function useSelected<T, P>(value: Store<T>, part: (whole: T) => P): P {
  return useSyncExternalStore(value.subscribe, () => part(value.get()))
}

/** Returns a number that grows by `step` in each frame, up to n. With it, a long list can be drawn bit by bit. */
export function useGrowing(n: number, step: number): number {
  const [grown, grow] = useState(step)
  useEffect(() => {
    if (grown >= n) return
    const frame = requestAnimationFrame(() => grow(grown + step))
    return () => cancelAnimationFrame(frame)
  }, [grown, n, step])
  return Math.min(grown, n)
}
