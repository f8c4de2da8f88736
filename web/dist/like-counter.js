var e = typeof document > "u" ? void 0 : document, t = class {
	works = !1;
	#e;
	#t;
	#n;
	#r;
	#i;
	constructor(e, t = 5e3) {
		this.#e = e, this.#t = t;
	}
	get opened() {
		return this.#i !== void 0;
	}
	update() {
		this.#r ??= setTimeout(this.#a, 20);
	}
	open() {
		if (this.#n?.close(), this.works = !1, this.pollLater(), typeof EventSource > "u") return !1;
		let e = new EventSource(this.#e.url());
		this.#n = e;
		for (let [t, n] of Object.entries(this.#e.events)) e.addEventListener(t, ({ data: e }) => {
			this.works = !0, n(JSON.parse(e));
		});
		return e.onerror = () => {
			this.works && this.pollLater(Math.random() * 1e3), this.works = !1;
		}, !0;
	}
	pollLater(e = this.#t * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(this.#i), this.#i = setTimeout(() => {
			this.pollLater(), (this.#n?.readyState === 2 || Date.now() > t + 5e3) && this.open(), this.#e.poll();
		}, e);
	}
	#a = () => {
		this.#r = void 0;
		let t = this.#e.wanted();
		if (e?.removeEventListener("visibilitychange", this.#a), t && e?.addEventListener("visibilitychange", this.#a), t && !e?.hidden) return this.#e.begin();
		this.#n?.close(), this.#n = void 0, this.works = !1, clearTimeout(this.#i), this.#i = void 0, this.#e.end?.();
	};
}, 
// client/src/follow.ts
n = class {
	#e;
	#t = /* @__PURE__ */ new Map();
	#n = new t({
		wanted: () => this.#t.size > 0,
		begin: () => this.#c(),
		end: () => this.#l(),
		url: () => this.#e.url([...this.#i]),
		events: {
			feed_state: (e) => this.#f(e),
			live_counts: (e) => this.#u(e)
		},
		poll: () => void this.#d((e, { likes: t }) => !this.#n.works || !this.#i.has(e) || !t)
	});
	#r = /* @__PURE__ */ new Set();
	#i = /* @__PURE__ */ new Set();
	#a = !1;
	#o = -1e400;
	#s;
	constructor(e) {
		this.#e = e;
	}
	follow(e, t) {
		let n = (e) => t(e);
		for (let t of e) {
			let e = this.#t.get(t) ?? {
				likes: void 0,
				listeners: /* @__PURE__ */ new Set(),
				pushed: 0
			};
			this.#t.set(t, e), e.likes && !e.listeners.has(n) && n(e.likes), e.listeners.add(n);
		}
		return this.#n.update(), () => {
			for (let t of e) {
				let e = this.#t.get(t);
				e?.listeners.delete(n) && e.listeners.size === 0 && this.#t.delete(t);
			}
			this.#n.update();
		};
	}
	#c() {
		let [e, t] = [[...this.#t.keys()], this.#r];
		e.some((e) => !t.has(e)) && (this.#r = new Set(e), this.#i = new Set(this.#e.streamable(e)), this.#n.open()), this.#d((e, { likes: n }) => !t.has(e) || !n);
	}
	#l() {
		this.#r = /* @__PURE__ */ new Set(), clearTimeout(this.#s), this.#s = void 0;
	}
	#u({ video_uid: e, total: t, windows: n, as_of: r }) {
		this.#p(r);
		let i = this.#t.get(e);
		i && (i.pushed = Date.now(), this.#m(i, {
			id: e,
			total: t,
			windows: n,
			stale: this.#a
		}));
	}
	async #d(e) {
		let t = [...this.#t].flatMap(([t, n]) => e(t, n) ? [t] : []);
		if (t.length === 0) return;
		let n = Date.now();
		try {
			let { videos: e, ...r } = await this.#e.counts(t);
			this.#f(r);
			for (let { id: t, total: i, windows: a } of e) {
				let e = this.#t.get(t);
				if (!e || e.pushed >= n) continue;
				let o = {
					"1min": a["1min"].running,
					"5min": a["5min"].running,
					"10min": a["10min"].running
				};
				this.#m(e, {
					id: t,
					total: i,
					windows: o,
					stale: r.stale
				});
			}
		} catch {
			this.#n.works || this.#f({
				stale: !0,
				as_of: null
			});
		}
	}
	#f({ stale: e, as_of: t }) {
		if (!e && t !== null && this.#p(t), e !== this.#a) {
			this.#a = e;
			for (let t of this.#t.values()) t.likes && this.#m(t, {
				...t.likes,
				stale: e
			});
		}
	}
	#p(e) {
		this.#o = Math.max(this.#o, Date.parse(e) - Date.now());
	}
	#m(e, t) {
		let n = Object.entries(t.windows).map(([e, t]) => [e, this.#h(t)]), r = {
			...t,
			windows: Object.fromEntries(n)
		};
		if (this.#a || (this.#s ??= this.#g(r)), JSON.stringify(r) !== JSON.stringify(e.likes)) {
			e.likes = r;
			for (let t of [...e.listeners]) t(r);
		}
	}
	#h(e) {
		let [t, n, r] = [
			Date.parse(e.start),
			Date.parse(e.end),
			Date.now() + this.#o
		];
		if (this.#a || r < n) return e;
		let i = t + Math.floor((r - t) / (n - t)) * (n - t);
		return {
			count: 0,
			start: new Date(i).toISOString(),
			end: new Date(i + n - t).toISOString()
		};
	}
	#g({ windows: e }) {
		let t = Math.min(...Object.values(e).map(({ end: e }) => Date.parse(e))) - Date.now() - this.#o;
		if (Number.isFinite(t)) return setTimeout(() => {
			this.#s = void 0;
			for (let e of this.#t.values()) e.likes && this.#m(e, e.likes);
		}, t + 1);
	}
}, 
// client/src/gateway.ts
r = 7e3, i = class {
	#e;
	#t;
	constructor(e = "", t = 200) {
		this.#e = String(e).replace(/\/+$/, ""), this.#t = t;
	}
	async counts(e) {
		let t = [];
		for (let n of this.groups(e)) t.push(await this.#n(`videos/likes?ids=${a(n)}`));
		return {
			videos: t.flatMap(({ videos: e }) => e),
			as_of: t.map(({ as_of: e }) => e ?? "").sort()[0] || null,
			stale: t.some(({ stale: e }) => e)
		};
	}
	history(e, t = {}) {
		let { window: n, from: r, to: i } = t;
		return this.#n(`videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString()
		});
	}
	trending(e = {}) {
		return this.#n("videos/trending", {
			...e,
			of: "both"
		});
	}
	async #n(e, t) {
		let n = await fetch(this.#r(e, t), { signal: AbortSignal.timeout(1e4) });
		if (n.ok) return n.json();
		let r = await n.json().catch(() => ({}));
		throw Error(`like counter: ${r.detail ?? `the gateway answered ${n.status}`}`);
	}
	#r(e, t = {}) {
		let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
		return `${this.#e}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
	}
	stream(e) {
		return this.#r(`videos/likes/stream?ids=${a(e)}`);
	}
	trendingStream({ window: e, limit: t }) {
		return this.#r("videos/trending/stream", {
			window: e,
			limit: t,
			of: "both"
		});
	}
	groups(e) {
		let t = [], n = 1e400;
		for (let i of e) {
			let e = encodeURIComponent(i).length + 1;
			(n + e > r || t.at(-1).length === this.#t) && (t.push([]), n = 0), t.at(-1).push(i), n += e;
		}
		return t;
	}
}, a = (e) => e.map(encodeURIComponent).join(","), 
// client/src/trending.ts
o = 1e3, s = class {
	#e;
	#t = /* @__PURE__ */ new Set();
	#n = new t({
		wanted: () => this.#t.size > 0,
		begin: () => this.#i(),
		end: () => this.#a(),
		url: () => this.#e.url,
		events: {
			feed_state: ({ stale: e }) => this.#s(e),
			trending: (e) => this.#c(e)
		},
		poll: () => void this.#o()
	});
	#r;
	constructor(e) {
		this.#e = e;
	}
	follow(e) {
		let t = (t) => e(t);
		return this.#r && t(this.#r), this.#t.add(t), this.#n.update(), () => {
			this.#t.delete(t), this.#n.update();
		};
	}
	#i() {
		this.#n.opened || this.#n.pollLater(this.#n.open() ? o : 0);
	}
	#a() {
		this.#t.size === 0 && (this.#r = void 0);
	}
	async #o() {
		if (this.#n.works && this.#r) return;
		let e = this.#r;
		try {
			let t = await this.#e.request();
			this.#n.opened && (!this.#n.works || this.#r === e) && this.#c(t);
		} catch {
			this.#n.works || this.#s(!0);
		}
	}
	#s(e) {
		this.#r && this.#c({
			...this.#r,
			stale: e
		});
	}
	#c({ now: e, last: t, stale: n }) {
		let r = {
			now: e,
			last: t,
			stale: n
		};
		if (JSON.stringify(r) !== JSON.stringify(this.#r)) {
			this.#r = r;
			for (let e of [...this.#t]) e(r);
		}
	}
}, 
// client/src/index.ts
c = class extends i {
	#e = new n({
		counts: (e) => this.counts(e),
		streamable: (e) => this.groups(e)[0] ?? [],
		url: (e) => this.stream(e)
	});
	#t = /* @__PURE__ */ new Map();
	follow(e, t) {
		return this.#e.follow(e, t);
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = this.#t.get(n) ?? new s({
			request: () => this.trending(e),
			url: n
		});
		return this.#t.set(n, r), r.follow(t);
	}
}, 
// client/src/like-counter-element.ts
l = "\n  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }\n  :host([hidden]) { display: none }\n  :host([stale]) { opacity: 0.6 }\n  svg { width: 1.1em; height: 1.1em; fill: #d6336c }\n  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }", u = /* @__PURE__ */ new Map(), d = globalThis.HTMLElement ?? Object, f = class e extends d {
	static observedAttributes = ["video", "gateway"];
	static gatewayOf = () => "";
	#e;
	connectedCallback() {
		if (!this.shadowRoot) {
			let e = new CSSStyleSheet();
			e.replaceSync(l);
			let t = this.attachShadow({ mode: "open" });
			t.adoptedStyleSheets = [e], t.innerHTML = "<svg part=\"heart\" viewBox=\"0 0 24 24\" aria-hidden=\"true\"><path d=\"M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z\"/></svg><span part=\"count\">–</span><i></i>";
		}
		this.#t();
	}
	disconnectedCallback() {
		this.#e?.(), this.#e = void 0;
	}
	attributeChangedCallback() {
		this.#e && this.#t();
	}
	#t() {
		var t, n;
		this.#e?.();
		let [r, i] = this.shadowRoot.querySelectorAll("span, i");
		r.textContent = "–";
		let a = this.getAttribute("video"), o = (t = this.getAttribute("gateway") ?? e.gatewayOf(this), n = u.get(t) ?? new c(t), u.set(t, n), n);
		this.#e = o.follow(a ? [a] : [], ({ total: e, stale: t }) => {
			r.textContent = Math.max(0, e).toLocaleString(), i.textContent = e === 1 ? " like" : " likes", this.toggleAttribute("stale", t);
		});
	}
};
f.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), customElements.get("like-counter") || customElements.define("like-counter", f);
export { c as LikeCounter };
