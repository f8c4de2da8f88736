import { counterOf as e } from "./like-counter.js";
// client/src/heart.ts
var t = "M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z", 
// client/src/dom.ts
n = globalThis.HTMLElement ?? Object;
function r(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function i(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
function a(e, t) {
	let { message: n } = t;
	e.setAttribute("error", n), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: n,
		cancelable: !0
	})) && console.error(t);
}
// client/src/like-button-element.ts
var o = ":host{display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0 1em 0 .8em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:hover{border-color:currentColor}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{font-size:.875em}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", s = {
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, c = 1e4, l = /* @__PURE__ */ new Set(), u, d = class extends n {
	static observedAttributes = [
		"video",
		"count",
		"label",
		"subject"
	];
	#e;
	#t;
	#n;
	#r;
	#i;
	static get viewer() {
		return u;
	}
	static set viewer(e) {
		u = e;
		for (let e of l) e.#c();
	}
	get viewer() {
		return this.#e ?? u;
	}
	set viewer(e) {
		e !== this.#e && (this.#e = e, this.#c());
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		this.#t = e, i(this, "video", e);
	}
	connectedCallback() {
		(function(e, t) {
			for (let n of t) {
				let t = Object.getOwnPropertyDescriptor(e, n);
				t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
			}
		})(this, ["video", "viewer"]), this.#n ??= this.#o(), l.add(this), this.#s(), this.#c();
	}
	disconnectedCallback() {
		l.delete(this), this.#r?.();
	}
	attributeChangedCallback(e) {
		e === "video" || e === "count" ? this.#c() : this.#n && this.#s();
	}
	focus(e) {
		this.#n?.button.focus(e);
	}
	get #a() {
		let e = this.video;
		return e === String(this.#t) ? this.#t ?? e : e || void 0;
	}
	#o() {
		let e = {
			button: r("button", "button"),
			label: r("span", "label"),
			count: r("span", "count"),
			message: r("span", "message")
		};
		e.button.append(function() {
			let e = (e, t) => {
				let n = document.createElementNS("http://www.w3.org/2000/svg", e);
				for (let [e, r] of Object.entries(t)) n.setAttribute(e, r);
				return n;
			}, n = e("svg", {
				part: "heart",
				viewBox: "0 0 24 24",
				"aria-hidden": "true"
			});
			return n.append(e("path", { d: t })), n;
		}(), e.label), e.button.onclick = () => this.#d();
		let n = r("div", "status");
		return n.setAttribute("role", "status"), n.append(e.message), function(e, t) {
			let n = e.attachShadow({ mode: "open" }), r = new CSSStyleSheet();
			return r.replaceSync(t), n.adoptedStyleSheets = [r], n;
		}(this, o).append(e.button, e.count, n), e;
	}
	#s() {
		let { button: e, label: t } = this.#n;
		t.textContent = this.getAttribute("label") || "Like", i(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
	}
	#c() {
		if (!l.has(this)) return;
		this.#r?.(), this.#f(""), this.#u({});
		let e = this.#a;
		this.#r = e === void 0 ? void 0 : this.viewer?.follow(e, (e) => this.#u(e), { count: this.#l });
	}
	get #l() {
		return this.getAttribute("count") !== "off";
	}
	#u({ liked: e, total: t, stale: n, pending: r, signedOut: o, error: s }) {
		let { button: c, count: l } = this.#n;
		i(c, "aria-pressed", !!e), l.textContent = this.#l ? t?.toLocaleString() ?? "–" : "";
		for (let [t, i] of Object.entries({
			pressed: e,
			pending: r,
			stale: n,
			"signed-out": o
		})) this.toggleAttribute(t, !!i);
		s ? s.message !== this.getAttribute("error") && a(this, s) : this.removeAttribute("error");
	}
	#d() {
		let [e, t] = [this.#a, this.viewer];
		if (this.#f(""), e === void 0 || !t) return a(this, /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer"));
		t.toggle(e).catch(({ kind: t = "failed" }) => {
			e === this.#a && (t !== "signed-out" || this.dispatchEvent(new Event("signedout", {
				bubbles: !0,
				composed: !0,
				cancelable: !0
			}))) && this.#f(this.getAttribute(`${t}-text`) ?? s[t]);
		});
	}
	#f(e) {
		this.#n.message.textContent = e, clearTimeout(this.#i), e && (this.#i = setTimeout(() => this.#f(""), c));
	}
}, 
// client/src/like-error.ts
f = class extends Error {
	kind;
	retryAfter;
	status;
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, p = 6e4, m = 5e3, h = {
	first: 500,
	last: 3e4
}, g = 6e4, _ = class {
	#e;
	#t;
	#n;
	#r = 0;
	#i = "idle";
	#a;
	#o;
	#s = [];
	#c = 0;
	#l = 0;
	#u = 0;
	#d = 0;
	#f = [];
	#p;
	#m;
	constructor(e) {
		this.#e = e;
	}
	get liked() {
		return this.#i === "write" ? this.#n.liked : this.#t;
	}
	get pending() {
		return this.#i !== "idle";
	}
	get clickError() {
		return this.#p;
	}
	get readError() {
		return this.#m;
	}
	get due() {
		return this.#a ? 1e400 : this.#i === "write" ? this.#c : this.#l;
	}
	busy(e) {
		return this.pending || this.#f.some(({ until: t }) => e < t + m);
	}
	press(e, t) {
		this.#r = Math.max(t, this.#r + 1), this.#n = {
			liked: e,
			at: this.#r
		}, this.#u = 0, this.#v();
	}
	hear({ click: e, receipt: t, lost: n }) {
		this.#o = void 0, this.#l = 0, t && this.#s.push(t), n && this.#g(n), e && (this.#a && this.#a.click.liked !== e.liked && (this.#a.crossed = !0), e.at > this.#r || e.at === this.#r && (e.liked || !this.#n?.liked) ? (this.#r = e.at, this.#n = e, this.#t = e.liked, this.#p = void 0, this.#u = 0, this.#a || (this.#i = "idle")) : this.#n && this.#n.liked !== e.liked && this.#v());
	}
	next(e) {
		if (!(e < this.due)) return this.#i === "write" ? (this.#u++, this.#a = {
			click: this.#n,
			covers: this.#s.length,
			crossed: !1
		}, { write: this.#n }) : (this.#l = 1e400, this.#o = { after: this.#s[0] });
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = this.#a, a = n.liked === this.#n.liked;
		if (this.#a = void 0, this.#l = this.#d = 0, typeof e == "string") return this.#s.splice(0, r, e), this.#t = n.liked, a && !i && (this.#i = "verify"), {
			click: a ? this.#n : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = a && (o > g || this.#u >= 5);
		return o <= g && (this.#c = t + (s ? o : this.#y(this.#u, o))), s && (this.#i = "idle", this.#n = void 0, this.#p = e), o < 1e400 ? { lost: this.#g({
			...n,
			until: t + p
		}) } : void 0;
	}
	read(e, t, n, r) {
		e === this.#o && (this.#o = void 0, this.#m = t instanceof f ? t : void 0, t instanceof f ? this.#_(t.retryAfter, r) : t.stale && !e.after ? (this.#t ??= t.liked, this.#_(0, r)) : (this.#d = 0, this.#s.shift(), t.abandoned && this.#s.length === 0 && t.liked !== this.#t && (this.#p = new f("failed", "the click could not be confirmed")), this.#s.length === 0 ? this.#h(t.liked, n, r) : this.#l = 0));
	}
	#h(e, t, n) {
		let r = this.#n?.liked === !e;
		this.#t = e;
		let i = this.#f.some((n) => n.liked === e && n.at <= this.#r && t < n.until + 6e4);
		if (r && i && this.#u < 5) return this.#c = Math.max(this.#c, n + this.#y(this.#u, 0)), this.#v();
		r && !e && this.pending && (this.#p = new f("refused", "the like was not counted; the viewer may be at a limit")), r || (this.#u = 0), this.#f.some((n) => n.liked !== e && t < n.until) && (this.#l = n + m), this.#i = "idle";
	}
	#g(e) {
		return this.#f = [...this.#f.filter(({ liked: t }) => t !== e.liked), e], e;
	}
	#_(e, t) {
		(++this.#d >= 5 || e === void 0) && (this.#i = "idle"), e !== void 0 && (this.#l = t + this.#y(this.#d, Math.min(e, g)));
	}
	#v() {
		this.#i = "write", this.#o = this.#p = void 0;
	}
	#y(e, t) {
		return Math.max(t, Math.min(h.first * 2 ** (e - 1), h.last)) * (1 + this.#e() / 2);
	}
}, 
// client/src/ids.ts
v = 128, y = (e) => typeof e == "object" && e ? [...e] : [e], b = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function x(e, t) {
	return y(e).flatMap((e) => {
		let n = S(e);
		return n === void 0 ? [String(e)] : (t(b(e, n), String(e)), []);
	});
}
function S(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return S(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > v ? `the id has ${t} bytes of UTF-8; the limit is ${v}` : void 0;
}
function C(e) {
	throw e;
}
var w = 7e3;
function T(e, t) {
	let n = [], r = 1e400;
	for (let i of e) {
		let e = E(i).length + (i.includes(",") ? "&id=" : ",").length;
		(r + e > w || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
	}
	return n;
}
var E = (e) => encodeURIComponent(e).replaceAll("'", "%27"), 
// client/src/session.ts
D = 1e4, O = class {
	gateway;
	who;
	#e;
	#t;
	#n;
	#r;
	#i = !1;
	#a = 0;
	constructor(e, t) {
		this.gateway = k(e.gateway ?? ""), this.#n = e.api, this.#e = e, this.#t = t;
	}
	expire() {
		this.#r = void 0;
	}
	reset() {
		this.expire(), this.#s(void 0);
	}
	async identify() {
		for (;;) {
			let e = this.#r ??= this.#o(), t = await e.catch((e) => new f("failed", `no token: ${String(e)}`, 0));
			if (e === this.#r || this.#r === void 0 && t instanceof f) {
				if (t instanceof f) throw this.expire(), t;
				return this.#s(this.#e.name ?? (t ? A(t) : null)), t;
			}
		}
	}
	async request(e, t) {
		let n = this.#a, r = () => {
			if (this.who === null || n !== this.#a) throw this.gone();
		};
		for (let n = !0;; n = !1) {
			let i = await this.identify(), a = this.#r;
			r();
			let o = e === "GET" ? this.gateway : k(this.#n ??= await this.#c());
			r();
			let s = await j(`${o}/viewers/${encodeURIComponent(this.#e.name ?? "me")}${t}`, {
				method: e,
				keepalive: e !== "GET",
				headers: i ? { authorization: `Bearer ${i}` } : {}
			});
			if (r(), s.status !== 401 || !n || !i) return M(s);
			a === this.#r && (this.#i = !0, this.expire());
		}
	}
	gone() {
		return this.who === null ? new f("signed-out", "nobody is signed in") : new f("failed", "the viewer has changed");
	}
	#o() {
		let e = this.#i;
		return this.#i = !1, new Promise((t, n) => {
			let r = setTimeout(n, D, "the function did not answer in time");
			(async () => this.#e.token?.(e))().then(t, n).finally(() => clearTimeout(r));
		});
	}
	#s(e) {
		if (e === this.who && e !== void 0) return;
		let t = this.who !== void 0 || !e;
		t && this.#a++, this.who = e, this.#t(t);
	}
	async #c() {
		return M(await j(`${this.gateway}/config.json`, {})).api;
	}
}, k = (e) => String(e).replace(/\/+$/, "");
function A(e) {
	try {
		return String(JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"))).sub);
	} catch {
		throw new f("failed", "the function `token` returned something other than a JWT");
	}
}
async function j(e, t) {
	try {
		let n = await fetch(e, {
			...t,
			signal: AbortSignal.timeout(D)
		});
		return {
			status: n.status,
			retryAfter: n.headers.get("retry-after"),
			body: await n.json().catch(() => void 0)
		};
	} catch {
		return {
			status: 0,
			retryAfter: null,
			body: { detail: `${e.split("/viewers/")[0]} does not answer, or does not allow this page's origin` }
		};
	}
}
function M({ status: e, retryAfter: t, body: n }) {
	if (e >= 200 && e < 300 && n) return n;
	let r = e >= 400 && e < 500 && e !== 408 && e !== 429, i = Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
	throw new f("failed", n?.detail ?? `unexpected answer with status ${e}`, r ? void 0 : i, e || void 0);
}
// client/src/viewer.ts
var N = 20, P = 200, F = 1e4, I = 36e5, L = typeof document > "u" ? void 0 : document, R = class {
	#e;
	#t;
	#n = /* @__PURE__ */ new Map();
	#r;
	#i;
	#a = /* @__PURE__ */ new Map();
	#o;
	#s = 1e400;
	constructor(t = {}) {
		this.#e = new O(t, (e) => this.#f(e)), this.#t = t.counter ?? e(this.#e.gateway);
	}
	like(e) {
		return this.#c(e, !0);
	}
	unlike(e) {
		return this.#c(e, !1);
	}
	toggle(e) {
		return this.#c(e, !this.#n.get(String(e))?.choice.liked);
	}
	async check(e) {
		let t = [];
		for (let n of T(x(e, C), P)) t.push(...(await this.#x(n, this.#i)).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return this.#S(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, this.#i);
	}
	async erase() {
		let { who: e } = this.#e;
		if (await Promise.all([...this.#n.values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== this.#e.who) throw this.#e.gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await this.#y("DELETE", "")
		};
		this.#p(void 0, t), this.#m(void 0, t);
	}
	reset() {
		this.#e.reset(), this.#d();
	}
	follow(e, t, { count: n = !0 } = {}) {
		let [r] = x([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (r === void 0) return () => void 0;
		let [i, a] = [this.#l(r), { changed: t }], o = (e) => {
			Object.assign(i, e), this.#h(i);
		};
		i.followers.add(a);
		let s = this.#t.follow(n ? r : [], (e) => o({
			likes: e,
			countError: void 0
		}), (e) => o({ countError: e }));
		return this.#h(i), () => {
			s(), i.followers.delete(a), this.#g(Date.now() + N);
		};
	}
	async #c(e, t) {
		let n = x([e], C)[0];
		if (this.#e.who === null && (this.#e.expire(), await this.#e.identify(), this.#e.who === null)) throw this.#e.gone();
		let r = this.#l(n), { choice: i, likes: a, own: o, waiters: s } = r;
		a && i.liked === !t && (r.own = {
			shown: (o?.shown ?? a.total) + (t ? 1 : -1),
			until: 1e400
		}), i.press(t, Date.now());
		let c = new Promise((e) => s.push(e));
		this.#_();
		let l = await c;
		return l instanceof f ? C(l) : l;
	}
	#l(e) {
		L && !this.#r && this.#u(L);
		let t = this.#n.get(e) ?? {
			choice: new _(Math.random),
			followers: /* @__PURE__ */ new Set(),
			waiters: []
		};
		return this.#n.set(e, t), t;
	}
	#u(e) {
		this.#r = new BroadcastChannel(`like-button ${this.#e.gateway}`), this.#r.onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === this.#e.who) return n && this.#m(t, n);
			n || this.#d();
		};
		let t = () => {
			e.hidden || (this.#e.expire(), this.#m(void 0, {}));
		};
		e.addEventListener("visibilitychange", t), addEventListener("online", t);
	}
	#d() {
		this.#e.expire(), this.#e.identify().catch(() => void 0);
	}
	#f(e) {
		if (this.#e.who !== void 0 && this.#p(), e) {
			this.#i = void 0, this.#a.clear();
			for (let e of this.#n.values()) {
				for (let t of e.waiters.splice(0)) t(this.#e.gone());
				e.choice = new _(Math.random), e.own = void 0;
			}
			for (let e of this.#n.values()) this.#h(e);
		}
	}
	#p(e, t) {
		this.#r?.postMessage({
			who: this.#e.who,
			id: e,
			news: t
		});
	}
	#m(e, t) {
		t.receipt && this.#b(t.receipt);
		for (let [n, r] of this.#n) (e === void 0 || e === n) && (r.choice.hear(t), t.click && (r.own = void 0), this.#h(r));
	}
	#h(e) {
		let { choice: t, likes: n, countError: r } = e, { liked: i, pending: a, clickError: o, readError: s } = t, c = Date.now();
		if (o && (e.own = void 0), e.own && n) {
			let t = a || n.stale || s ? 1e400 : Math.min(e.own.until, c + F);
			e.own = c < t ? {
				shown: function(e, t, n) {
					let r = n ? t : t - 1;
					return Math.max(r, Math.min(e, r + 1));
				}(e.own.shown, n.total, !!i),
				until: t
			} : void 0;
		}
		if (this.#g(Math.max(c + N, Math.min(t.due, e.own?.until ?? 1e400))), !a) for (let t of e.waiters.splice(0)) t(o ?? !!i);
		let l = this.#e.who === null, u = n && Math.max(0, e.own?.shown ?? n.total), d = o ?? (l ? void 0 : s) ?? r, f = {
			liked: i,
			total: u,
			stale: !!n?.stale,
			pending: a,
			signedOut: l,
			error: d
		};
		for (let t of [...e.followers]) Object.entries(f).every(([e, n]) => t.last?.[e] === n) || (t.last = f, queueMicrotask(() => e.followers.has(t) && t.changed(f)));
	}
	#g(e) {
		e >= this.#s || (this.#s = e, clearTimeout(this.#o), this.#o = setTimeout(() => this.#_(), e - Date.now()));
	}
	#_() {
		clearTimeout(this.#o), this.#s = 1e400;
		let e = Date.now(), t = /* @__PURE__ */ new Map();
		for (let [n, r] of this.#n) {
			let { choice: i, followers: a } = r;
			if (a.size === 0 && !i.busy(e)) {
				this.#n.delete(n);
				continue;
			}
			let o = i.next(e);
			o && "write" in o ? this.#y(o.write.liked ? "PUT" : "DELETE", `/likes/${encodeURIComponent(n)}`).catch((e) => e).then((e) => {
				if (r.choice !== i) return;
				let t = i.wrote(e, Date.now());
				t && this.#p(n, t), this.#h(r);
			}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), this.#h(r);
		}
		for (let [e, n] of t) for (let t of T([...n.keys()], P)) this.#v(t, n, e);
	}
	async #v(e, t, n) {
		let r = Date.now(), i = await this.#x(e, n).catch((e) => e), a = !!n && r - (this.#a.get(n) ?? r) >= I;
		for (let n of e) {
			let e = i instanceof f ? i : {
				liked: i.liked.includes(n),
				stale: i.stale,
				abandoned: a
			}, o = this.#n.get(n);
			o?.choice.read(t.get(n), e, r, Date.now()), o && this.#h(o);
		}
	}
	async #y(e, t) {
		let { receipt: n } = await this.#e.request(e, t);
		if (typeof n != "string") throw new f("failed", "the answer of the API has no receipt");
		return this.#b(n);
	}
	#b(e) {
		return this.#a.set(e, Date.now()), this.#i = e;
	}
	async #x(e, t) {
		let { liked: n, stale: r } = await this.#S(function(e) {
			let t = e.filter((e) => !e.includes(",")).map(E), n = e.filter((e) => e.includes(",")).map((e) => `id=${E(e)}`);
			return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
		}(e), t);
		if (!Array.isArray(n)) throw new f("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async #S(e, t) {
		if (!t) return this.#e.request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await this.#e.request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return this.#a.delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (this.#a.get(t) ?? -1e400) < I) throw new f("failed", a, 0, i);
			return this.#S(e, void 0);
		}
	}
}, 
// client/src/button.ts
z = globalThis.customElements;
z && !z.get("like-button") && z.define("like-button", d);
// client/src/embed-button.ts
var B = import.meta.url;
d.viewer = new R({ gateway: new URL(".", B) });
export { d as LikeButtonElement, f as LikeError, R as Viewer };
