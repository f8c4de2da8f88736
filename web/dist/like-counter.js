var e = (e) => typeof e == "object" && e ? [...e] : [e], t = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function n(n, i) {
	return e(n).flatMap((e) => {
		let n = r(e);
		return n === void 0 ? [String(e)] : (i(t(e, n), String(e)), []);
	});
}
function r(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return r(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > 128 ? `the id has ${t} bytes of UTF-8; the limit is 128` : void 0;
}
// client/src/stream.ts
var i = 20, a = 5e3, o = 3e4, s = 2, c = 2, l = typeof document > "u" ? void 0 : document, u = class {
	works = !1;
	#e;
	#t;
	#n;
	#r = 1e400;
	#i;
	#a;
	constructor(e, t = 5e3) {
		this.#e = e, this.#t = t;
	}
	get opened() {
		return this.#a !== void 0;
	}
	update() {
		this.#i ??= setTimeout(this.#s, i);
	}
	open() {
		if (this.#o(), this.pollLater(), !function() {
			if (typeof EventSource > "u") return !1;
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}()) return !1;
		let e = new EventSource(this.#e.url());
		this.#n = e, this.#r = Date.now() + o;
		let t = 1e400, n = () => this.#r = Date.now() + s * t;
		e.addEventListener("heartbeat", ({ data: e }) => {
			t = JSON.parse(e).every, n();
		});
		for (let [t, r] of Object.entries(this.#e.events)) e.addEventListener(t, ({ data: e }) => {
			this.works = !0, n(), r(JSON.parse(e));
		});
		return e.onerror = () => {
			this.works && this.pollLater(Math.random() * 1e3), this.works = !1, t = 1e400, this.#r = Date.now() + o;
		}, !0;
	}
	pollLater(e = this.#t * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(this.#a), this.#a = setTimeout(() => {
			this.pollLater();
			let e = Date.now() > this.#r;
			e && this.works && this.#e.silent?.(), (e || this.#n?.readyState === c || Date.now() > t + a) && this.open(), this.#e.poll();
		}, e);
	}
	#o() {
		this.#n?.close(), this.#n = void 0, this.#r = 1e400, this.works = !1;
	}
	#s = () => {
		this.#i = void 0;
		let e = this.#e.wanted();
		if (l?.removeEventListener("visibilitychange", this.#s), e && l?.addEventListener("visibilitychange", this.#s), e && !l?.hidden) return this.#e.begin();
		this.#o(), clearTimeout(this.#a), this.#a = void 0, this.#e.end?.();
	};
}, 
// client/src/follow.ts
d = class {
	#e;
	#t = /* @__PURE__ */ new Map();
	#n = new u({
		wanted: () => this.#t.size > 0,
		begin: () => this.#c(),
		end: () => this.#l(),
		url: () => this.#e.url([...this.#i]),
		events: {
			feed_state: (e) => this.#p(e),
			live_counts: (e) => this.#u(e)
		},
		silent: () => this.#p({
			stale: !0,
			as_of: null
		}),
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
	follow(e, t, r) {
		let i = {
			changed: t,
			failed: r,
			told: /* @__PURE__ */ new Set()
		}, a = [], o = new Set(n(e, (e, t) => a.push(setTimeout(() => f(i, e, t)))));
		for (let e of o) {
			let n = this.#t.get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				pushed: 0
			};
			this.#t.set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return this.#n.update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = this.#t.get(e);
				t?.followers.delete(i) && t.followers.size === 0 && this.#t.delete(e);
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
		this.#m(r);
		let i = this.#t.get(e);
		i && (i.pushed = Date.now(), this.#h(i, {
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
			let { videos: e, ...r } = await this.#e.counts(t, (e, t) => this.#f(e, t));
			this.#p(r);
			for (let { id: t, total: i, windows: a } of e) {
				let e = this.#t.get(t);
				if (!e || e.pushed >= n) continue;
				let o = {
					"1min": a["1min"].running,
					"5min": a["5min"].running,
					"10min": a["10min"].running
				};
				this.#h(e, {
					id: t,
					total: i,
					windows: o,
					stale: r.stale
				});
			}
		} catch (e) {
			this.#n.works || this.#p({
				stale: !0,
				as_of: null
			});
			for (let n of t) this.#f(e, n);
		}
	}
	#f(e, t) {
		let n = this.#t.get(t);
		if (n && !n.likes) for (let r of [...n.followers]) f(r, e, t);
	}
	#p({ stale: e, as_of: t }) {
		if (!e && t !== null && this.#m(t), e !== this.#a) {
			this.#a = e;
			for (let t of this.#t.values()) t.likes && this.#h(t, {
				...t.likes,
				stale: e
			});
		}
	}
	#m(e) {
		this.#o = Math.max(this.#o, Date.parse(e) - Date.now());
	}
	#h(e, t) {
		let n = Object.entries(t.windows).map(([e, t]) => [e, this.#g(t)]), r = {
			...t,
			windows: Object.fromEntries(n)
		};
		if (this.#a || (this.#s ??= this.#_(r)), JSON.stringify(r) !== JSON.stringify(e.likes)) {
			e.likes = r;
			for (let { changed: t } of [...e.followers]) t(r);
		}
	}
	#g(e) {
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
	#_({ windows: e }) {
		let t = Math.min(...Object.values(e).map(({ end: e }) => Date.parse(e))) - Date.now() - this.#o;
		if (Number.isFinite(t)) return setTimeout(() => {
			this.#s = void 0;
			for (let e of this.#t.values()) e.likes && this.#h(e, e.likes);
		}, t + 1);
	}
};
function f({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/gateway.ts
var p = 7e3, m = class {
	#e;
	#t;
	constructor(e = "", t = 200) {
		this.#e = String(e).replace(/\/+$/, ""), this.#t = t;
	}
	async counts(e, r = h) {
		let i = n(e, r), a = [];
		for (let e of this.groups(i)) a.push(await this.#n(`videos/likes?${_(e)}`));
		let o = new Map(a.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of i) o.has(e) || r(t(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: i.flatMap((e) => o.get(e) ?? []),
			as_of: a.map(({ as_of: e }) => e ?? "").sort()[0] || null,
			stale: a.some(({ stale: e }) => e)
		};
	}
	async history(e, t = {}) {
		n([e], h);
		let { window: r, from: i, to: a, tz: o } = t;
		return this.#n(`videos/${encodeURIComponent(e)}/likes/history`, {
			window: r,
			from: i?.toISOString(),
			to: a?.toISOString(),
			tz: o
		});
	}
	async sum(e, { from: t, to: r, tz: i } = {}) {
		return n([e], h), this.#n(`videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: r?.toISOString(),
			tz: i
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
		return this.#r(`videos/likes/stream?${_(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return this.#r("videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		let t = [], n = 1e400;
		for (let r of e) {
			let e = g(r).length + (r.includes(",") ? "&id=" : ",").length;
			(n + e > p || t.at(-1).length === this.#t) && (t.push([]), n = 0), t.at(-1).push(r), n += e;
		}
		return t;
	}
};
function h(e) {
	throw e;
}
var g = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function _(e) {
	let t = e.filter((e) => !e.includes(",")).map(g), n = e.filter((e) => e.includes(",")).map((e) => `id=${g(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/trending.ts
var v = 1e3, y = class {
	#e;
	#t = /* @__PURE__ */ new Set();
	#n = new u({
		wanted: () => this.#t.size > 0,
		begin: () => this.#i(),
		end: () => this.#a(),
		url: () => this.#e.url,
		events: {
			feed_state: ({ stale: e }) => this.#s(e),
			trending: (e) => this.#c(e)
		},
		silent: () => this.#s(!0),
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
		this.#n.opened || this.#n.pollLater(this.#n.open() ? v : 0);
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
b = class extends m {
	#e = new d({
		counts: (e, t) => this.counts(e, t),
		streamable: (e) => this.groups(e)[0] ?? [],
		url: (e) => this.stream(e)
	});
	#t = /* @__PURE__ */ new Map();
	follow(e, t, n = (e) => console.error(e)) {
		return this.#e.follow(e, t, n);
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = this.#t.get(n) ?? new y({
			request: () => this.trending(e),
			url: n
		});
		return this.#t.set(n, r), r.follow(t);
	}
}, 
// client/src/like-counter-element.ts
x = "\n  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }\n  :host([hidden]) { display: none }\n  :host([stale]) { opacity: 0.6 }\n  svg { width: 1.1em; height: 1.1em; fill: #d6336c }\n  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }", S = /* @__PURE__ */ new Map(), C = globalThis.HTMLElement ?? Object, w = class e extends C {
	static observedAttributes = ["video", "gateway"];
	static gatewayOf = () => "";
	#e;
	#t;
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		this.#t = e, this.#n("video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		this.#n("gateway", e);
	}
	connectedCallback() {
		for (let t of e.observedAttributes) {
			let e = Object.getOwnPropertyDescriptor(this, t);
			e && Reflect.deleteProperty(this, t) && Reflect.set(this, t, e.value);
		}
		this.shadowRoot || function(e) {
			let t = new CSSStyleSheet();
			t.replaceSync(x), e.adoptedStyleSheets = [t];
			let n = (e, t) => {
				let n = document.createElementNS("http://www.w3.org/2000/svg", e);
				for (let [e, r] of Object.entries(t)) n.setAttribute(e, r);
				return n;
			}, r = n("svg", {
				part: "heart",
				viewBox: "0 0 24 24",
				"aria-hidden": "true"
			});
			r.append(n("path", { d: "M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z" }));
			let i = document.createElement("span");
			i.setAttribute("part", "count"), e.append(r, i, document.createElement("i"));
		}(this.attachShadow({ mode: "open" })), this.#r();
	}
	disconnectedCallback() {
		this.#e?.(), this.#e = void 0;
	}
	attributeChangedCallback() {
		this.#e && this.#r();
	}
	#n(e, t) {
		t == null ? this.removeAttribute(e) : String(t) !== this.getAttribute(e) && this.setAttribute(e, String(t));
	}
	#r() {
		this.#e?.();
		let [t, n] = this.shadowRoot.querySelectorAll("span, i"), r = (e, r, i) => {
			t.textContent = e, n.textContent = r, this.toggleAttribute("stale", i), this.removeAttribute("error");
		};
		r("–", "", !1);
		let i = this.video, a = function(e) {
			let t = e.replace(/\/+$/, ""), n = S.get(t) ?? new b(t);
			return S.set(t, n), n;
		}(this.gateway ?? e.gatewayOf(this));
		this.#e = a.follow(i ? [i === String(this.#t) ? this.#t ?? i : i] : [], ({ total: e, stale: t }) => r(Math.max(0, e).toLocaleString(), e === 1 ? " like" : " likes", t), (e) => {
			let { message: t } = e;
			this.setAttribute("error", t), this.dispatchEvent(new ErrorEvent("error", {
				error: e,
				message: t,
				cancelable: !0
			})) && console.error(e);
		});
	}
};
w.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), customElements.get("like-counter") || customElements.define("like-counter", w);
export { b as LikeCounter };
