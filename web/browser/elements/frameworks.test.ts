import { compile } from 'svelte/compiler'
import { test } from 'vitest'
import { bundle } from '../bundle'
import { inBrowsers, site } from './site'

// Each app shows one element, binds a number to it, and offers `show` to change the id. It passes errors to `report`.
const apps = {
  react: `
    import { createElement } from 'react'
    import { createRoot } from 'react-dom/client'
    const root = createRoot(document.querySelector('#app'))
    window.show = (video) => root.render(createElement('like-counter', { video, gateway, onerror: report }))
    show(first)`,
  vue: `
    import { createApp, ref } from 'vue/dist/vue.esm-bundler.js'
    const id = ref(first)
    window.show = (next) => void (id.value = next)
    const template = '<like-counter :video="id" :gateway.prop="gateway" @error="report" />'
    const app = createApp({ template, setup: () => ({ id, gateway, report }) })
    app.config.compilerOptions.isCustomElement = (tag) => tag === 'like-counter'
    app.mount('#app')`,
  svelte: `
    import { mount } from 'svelte'
    ${compile(`
      <script>let id = $state(first); window.show = (next) => void (id = next)</script>
      <like-counter video={id} {gateway} onerror={report}></like-counter>`, { name: 'App' }).js.code}
    mount(App, { target: document.querySelector('#app') })`,
  angular: `
    import '@angular/compiler'
    import { Component, CUSTOM_ELEMENTS_SCHEMA, signal } from '@angular/core'
    import { bootstrapApplication } from '@angular/platform-browser'
    const id = signal(first)
    window.show = (next) => id.set(next)
    const template = '<like-counter [video]="id()" [gateway]="gateway" (error)="report($event)" />'
    class App { id = id; gateway = gateway; report = report }
    bootstrapApplication(Component({ selector: '#app', template, schemas: [CUSTOM_ELEMENTS_SCHEMA] })(App))`,
}

inBrowsers({ main: false }, () => {
  test.for(Object.entries(apps))('%s binds the element, whether it is defined before or after it is drawn', async ([, app]) => {
    for (const user of ['ann', 'bob']) await site.like(user, '4711')
    await site.like('ann')
    const script = await bundle(`
      import { LikeCounterElement } from '../client/src/like-counter-element'
      window.define = () => customElements.define('like-counter', LikeCounterElement)
      if (window.early) define()
      const [gateway, first, report] = ['${site.gateway}', 4711, (event) => void (document.title = event.message)];
      ${app}`)
    for (const early of [true, false]) {
      await site.visit(`<div id="app"></div><script>early = ${early}</script>`)
      await site.tab.run(`(() => { 'use strict'; ${script} })()`)
      await site.until(`all('like-counter').length`, 1)
      if (!early) await site.tab.run('define()')
      await site.shows('2')
      await site.tab.run('show("..")')
      await site.until(`document.title.includes('no URL can hold')`, true)
      await site.tab.run(`show('${site.id}')`)
      await site.until(`[shown(), all('[error]').length]`, ['1', 0])
      await site.tab.run('show(undefined)')
      await site.shows('–')
    }
  })
})
