// client/src/attempt.ts
function il(e) {
	try {
		return e();
	} catch {}
}
// client/src/dom.ts
var ac = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function ld(e, t, ...n) {
	let r = il(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({ mode: "open" });
	i.append(...n), r && (i.adoptedStyleSheets = [r]);
}
function i(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function a() {
	let e = (e, t) => {
		let n = document.createElementNS("http://www.w3.org/2000/svg", e);
		for (let [e, r] of Object.entries(t)) n.setAttribute(e, r);
		return n;
	}, t = e("svg", {
		part: "heart",
		viewBox: "0 0 24 24",
		width: "1em",
		stroke: "currentColor",
		"aria-hidden": "true"
	});
	return t.append(e("path", { d: "M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z" })), t;
}
function o(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function s(e, t) {
	let n = e.getAttribute("video") || void 0;
	return n === String(t) ? t ?? n : n;
}
function c(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var l = (e) => e !== null && e !== "false", ee = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), te = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function u(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? u(e.getRootNode().host));
	return il(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function ne(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(u(e), l(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var d = /* @__PURE__ */ new WeakMap(), re;
function ie(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return re ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) d.get(t)?.(n);
	}, { rootMargin: "25%" }), d.set(e, r), re.observe(e), () => {
		re.unobserve(e), d.delete(e), r(!1);
	};
}
var ae = /* @__PURE__ */ new Set(), oe = 1e4;
function se(e, t) {
	let { message: n } = t;
	c(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: n,
		cancelable: !0
	})) && !ae.has(n) && (ae.add(n), setTimeout(() => ae.delete(n), oe), console.error(t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function ce(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function f(e, t, n) {
	ce(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function p(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function m(e, t) {
	return e.get(p(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function h(e, t, n) {
	return e.set(p(e, t), n), n;
}
// client/src/backoff.ts
var le = 5e3, ue = 6e4;
function de({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var et = /* @__PURE__ */ new WeakMap(), tt = /* @__PURE__ */ new WeakMap(), nt = class {
	constructor() {
		f(this, et, 0), f(this, tt, 0);
	}
	get waits() {
		return Date.now() < m(tt, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? de(e.cause) : 0;
		h(tt, this, Date.now() + Math.max(r, Math.min(le * (2 ** (h(et, this, (t = m(et, this), n = t++, t)), n) - 1), ue)));
	}
	worked() {
		h(et, this, h(tt, this, 0));
	}
}, 
// client/src/ids.ts
rt = 128, it = (e) => typeof e == "object" && e ? [...e] : [e], at = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function ot(e, t) {
	return it(e).flatMap((e) => {
		let n = st(e);
		return n === void 0 ? [String(e)] : (t(at(e, n), String(e)), []);
	});
}
function st(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return st(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > rt ? `the id has ${t} bytes of UTF-8; the limit is ${rt}` : void 0;
}
function g(e) {
	throw e;
}
var ct = 7e3;
function lt(e, t) {
	let n = [], r = 1e400;
	for (let i of e) {
		let e = ut(i).length + (i.includes(",") ? "&id=" : ",").length;
		(r + e > ct || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
	}
	return n;
}
var ut = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function dt(e) {
	let t = e.filter((e) => !e.includes(",")).map(ut), n = e.filter((e) => e.includes(",")).map((e) => `id=${ut(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/page.ts
var _ = globalThis.document;
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function v(e, t) {
	ce(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function en(e) {
	"@babel/helpers - typeof";
	return en = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, en(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function y(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (en(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (en(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return en(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/stream.ts
var tn = 20, nn = 5e3, rn = 3e4, an = 2, on = 2, b = /* @__PURE__ */ new WeakMap(), sn = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakMap(), ln = /* @__PURE__ */ new WeakMap(), un = /* @__PURE__ */ new WeakMap(), dn = /* @__PURE__ */ new WeakMap(), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakSet(), rr = /* @__PURE__ */ new WeakMap(), ir = class {
	constructor(e, t = 5e3) {
		v(this, nr), y(this, "works", !1), f(this, b, void 0), f(this, sn, void 0), f(this, cn, new nt()), f(this, ln, !1), f(this, un, void 0), f(this, dn, 1e400), f(this, er, void 0), f(this, tr, void 0), f(this, rr, () => {
			h(er, this, void 0);
			let e = m(b, this).wanted();
			if (_?.removeEventListener("visibilitychange", m(rr, this)), e && _?.addEventListener("visibilitychange", m(rr, this)), e && !_?.hidden) return m(b, this).begin();
			p(nr, this, ar).call(this), clearTimeout(m(tr, this)), h(tr, this, void 0), m(b, this).end?.();
		}), h(b, this, e), h(sn, this, t);
	}
	get opened() {
		return m(tr, this) !== void 0;
	}
	update() {
		m(er, this) ?? h(er, this, setTimeout(m(rr, this), tn));
	}
	open() {
		p(nr, this, ar).call(this), this.opened || this.pollLater(), h(ln, this, m(cn, this).waits);
		let e = m(b, this).url(), t = e && !m(ln, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && il(() => new EventSource(e));
		if (!t) return !1;
		h(un, this, t), h(dn, this, Date.now() + rn);
		let n = 1e400, r = () => h(dn, this, Date.now() + an * n);
		t.addEventListener("heartbeat", ({ data: e }) => {
			n = JSON.parse(e).every, r();
		});
		for (let [e, n] of Object.entries(m(b, this).events)) t.addEventListener(e, ({ data: e }) => {
			this.works = !0, m(cn, this).worked(), r(), n(JSON.parse(e));
		});
		return t.onerror = () => {
			t.readyState === on && m(cn, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, h(dn, this, Date.now() + rn);
		}, !0;
	}
	pollLater(e = m(sn, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(tr, this)), h(tr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(dn, this);
			e && this.works && m(b, this).silent?.(), (e || m(ln, this) || m(un, this)?.readyState === on || Date.now() > t + nn) && this.open(), m(b, this).poll();
		}, e));
	}
};
function ar() {
	m(un, this)?.close(), h(un, this, void 0), h(dn, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var or = 100, sr = 5e3, cr = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = /* @__PURE__ */ new WeakMap(), ri = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), ii = class {
	constructor(e) {
		v(this, w), f(this, cr, void 0), f(this, x, /* @__PURE__ */ new Map()), f(this, S, void 0), f(this, lr, new nt()), f(this, ur, /* @__PURE__ */ new Set()), f(this, dr, /* @__PURE__ */ new Set()), f(this, C, /* @__PURE__ */ new Set()), f(this, ei, 0), f(this, ti, void 0), f(this, ni, !1), f(this, ri, 0), h(cr, this, e), h(S, this, new ir({
			wanted: () => ci.call(p(w, this)),
			begin: () => p(w, this, ai).call(this),
			end: () => this.end(),
			url: () => m(C, this).size > 0 ? e.url([...m(C, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(w, this, di).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => p(w, this, ui).call(this, (e) => !m(S, this).works || !m(C, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(ot(e, (e, t) => a.push(setTimeout(() => ra(i, e, t)))));
		for (let e of o) {
			let n = m(x, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			m(x, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return m(S, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = m(x, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && m(x, this).delete(e);
			}
			m(S, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return m(dr, this).add(t), p(w, this, si).call(this, or), () => void m(dr, this).delete(t);
	}
	end() {
		clearTimeout(m(ti, this)), h(ti, this, void 0), h(ei, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || m(lr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(cr, this).cachedFor), r = m(ri, this);
		for (let t of e) m(ur, this).add(t);
		try {
			var i;
			let r = await m(cr, this).counts(e, (e, t) => p(w, this, ea).call(this, e, t), t);
			return m(lr, this).worked(), h(ri, this, (i = m(ri, this), ++i)), p(w, this, di).call(this, r, n), ci.call(p(w, this)) || m(S, this).update(), !r.stale;
		} catch (t) {
			m(lr, this).failed(t), !m(S, this).works && r === m(ri, this) && this.fresh(!0);
			for (let n of e) p(w, this, ea).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(ur, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(ni, this) && (h(ni, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(x, this).values()) e.likes && p(w, this, ta).call(this, e, e.likes);
	}
};
function ai() {
	let e = !m(S, this).opened;
	p(w, this, oi).call(this), p(w, this, ui).call(this, () => e);
}
function oi() {
	let { opened: e } = m(S, this), t = new Set([...m(dr, this)].map(({ id: e }) => e)), n = p(w, this, li).call(this, na), r = m(cr, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(C, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(C, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(ei, this)) return p(w, this, si).call(this, Math.min(m(ei, this) - Date.now(), sr));
		h(ei, this, Date.now() + sr);
	}
	h(C, this, new Set(r)), m(S, this).open();
}
function si(e) {
	m(S, this).opened && (m(ti, this) ?? h(ti, this, setTimeout(() => {
		h(ti, this, void 0), p(w, this, oi).call(this);
	}, e)));
}
function ci() {
	return [...m(x, this).values()].some((e) => na(e) || !e.likes);
}
function li(e) {
	return [...m(x, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function ui(e) {
	let t = p(w, this, li).call(this, (t, n) => !m(ur, this).has(n) && (!t.likes || na(t) && e(n)));
	this.read(t, m(S, this).works && t.some((e) => m(C, this).has(e)));
}
function di({ videos: e, stale: t = m(ni, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(S, this).works ? m(ni, this) : t, n);
	for (let t of e) {
		let e = m(x, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), p(w, this, ta).call(this, e, t));
	}
}
function ea(e, t) {
	let n = m(x, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ra(r, e, t);
}
function ta(e, t) {
	let n = this.shown({
		...t,
		stale: m(ni, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var na = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ra({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/like-error.ts
var T = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), y(this, "kind", void 0), y(this, "retryAfter", void 0), y(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, 
// client/src/requests.ts
ia = 1e4;
async function aa(e, t, n) {
	let r;
	try {
		let i = n ? { authorization: `Bearer ${n}` } : {};
		r = await fetch(e, {
			...t,
			headers: i,
			signal: AbortSignal.timeout?.(ia)
		});
	} catch {
		throw new T("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow this page's origin`, 0);
	}
	let { ok: i, status: a } = r, o = await r.json().catch(() => void 0);
	if (i && o) return o;
	let s = a >= 400 && a < 500 && a !== 408 && a !== 429;
	throw new T("failed", o?.detail ?? `unexpected answer with status ${a}`, s ? void 0 : de(r), a);
}
var oa = (e) => String(e).replace(/\/+$/, ""), sa = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/gateway.ts
ca = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), la = /* @__PURE__ */ new WeakMap(), ua = /* @__PURE__ */ new WeakMap(), da = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakSet(), eo = class {
	constructor(e = "", t = 200, n) {
		v(this, E), f(this, la, void 0), f(this, ua, void 0), f(this, da, void 0), h(la, this, oa(e)), h(ua, this, t), h(da, this, n);
	}
	async counts(e, t = g) {
		let n = ot(e, t), r = [];
		for (let e of this.groups(n)) r.push(await p(E, this, to).call(this, `videos/likes?${dt(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(at(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ca(r)
		};
	}
	async history(e, t = {}) {
		ot([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(E, this, to).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return ot([e], g), p(E, this, to).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return p(E, this, to).call(this, "videos/trending", {
			...e,
			of: "both"
		}, m(da, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await p(E, this, to).call(this, `totals?${dt(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ca(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(E, this, no).call(this, `${t}/stream?${dt(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return p(E, this, no).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return lt(e, m(ua, this));
	}
};
async function to(e, t, n) {
	let r = {
		...il(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(ia)
	}, i = await fetch(p(E, this, no).call(this, e, t), r);
	if (i.ok) return i.json();
	let a = await i.json().catch(() => ({}));
	throw Error(`like counter: ${a.detail ?? `the gateway answered ${i.status}`}`, { cause: i });
}
function no(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${m(la, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ro = 1e3, io = /* @__PURE__ */ new WeakMap(), ao = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), oo = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakSet(), so = class {
	constructor(e) {
		v(this, k), f(this, io, void 0), f(this, ao, /* @__PURE__ */ new Set()), f(this, D, new ir({
			wanted: () => m(ao, this).size > 0,
			begin: () => p(k, this, co).call(this),
			end: () => p(k, this, lo).call(this),
			url: () => m(io, this).url,
			events: {
				feed_state: ({ stale: e }) => p(k, this, es).call(this, e),
				trending: (e) => p(k, this, ts).call(this, e)
			},
			silent: () => p(k, this, es).call(this, !0),
			poll: () => void p(k, this, uo).call(this)
		})), f(this, oo, new nt()), f(this, O, void 0), h(io, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(O, this) && t(m(O, this)), m(ao, this).add(t), m(D, this).update(), () => {
			m(ao, this).delete(t), m(D, this).update();
		};
	}
};
function co() {
	m(D, this).opened || m(D, this).pollLater(m(D, this).open() ? ro : 0);
}
function lo() {
	m(ao, this).size === 0 && h(O, this, void 0);
}
async function uo() {
	if (m(D, this).works && m(O, this) || m(oo, this).waits) return;
	let e = m(O, this);
	try {
		let t = await m(io, this).request();
		m(oo, this).worked(), m(D, this).opened && (!m(D, this).works || m(O, this) === e) && p(k, this, ts).call(this, t);
	} catch (e) {
		m(oo, this).failed(e), m(D, this).works || p(k, this, es).call(this, !0);
	}
}
function es(e) {
	m(O, this) && p(k, this, ts).call(this, {
		...m(O, this),
		stale: e
	});
}
function ts({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(O, this))) {
		h(O, this, r);
		for (let e of [...m(ao, this)]) e(r);
	}
}
// client/src/windows.ts
var ns = {
	feed_state: (e) => ({
		...e,
		videos: []
	}),
	live_counts: ({ video_uid: e, total: t, windows: n, as_of: r }) => ({
		as_of: r,
		videos: [{
			id: e,
			total: t,
			windows: n
		}]
	})
}, rs = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), is = /* @__PURE__ */ new WeakMap(), as = /* @__PURE__ */ new WeakMap(), os = class extends ii {
	constructor(...e) {
		super(...e), f(this, is, -1e400), f(this, as, void 0);
	}
	fresh(e, t) {
		!e && t && h(is, this, Math.max(m(is, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(is, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(as, this) ?? h(as, this, setTimeout(() => {
			h(as, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(as, this)), h(as, this, void 0);
	}
}, 
// client/src/index.ts
ss = (e) => console.error(e), cs = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), ls = /* @__PURE__ */ new WeakMap(), us = /* @__PURE__ */ new WeakMap(), ds = /* @__PURE__ */ new WeakMap(), ec = /* @__PURE__ */ new WeakMap(), tc = /* @__PURE__ */ new WeakSet(), nc = class extends eo {
	constructor(...e) {
		super(...e), v(this, tc), f(this, ls, new os({
			counts: (e, t) => p(tc, this, rc).call(this, e, t),
			cachedFor: 0,
			events: ns,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, us, new ii({
			counts: (e, t, n) => p(tc, this, ic).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...ns,
				totals: cs
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(ds, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, ds, !0), f(this, ec, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ss) {
		return m(ls, this).follow(e, t, n);
	}
	followTotals(e, t, n = ss, { live: r = !0 } = {}) {
		return m(us, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(us, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(ls, this), m(us, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = m(ec, this).get(n) ?? new so({
			request: () => this.trending(e),
			url: n
		});
		return m(ec, this).set(n, r), r.follow(t);
	}
};
async function rc(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(rs)
	};
}
async function ic(e, t, n) {
	try {
		if (m(ds, this)) return cs(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(tc, this, rc).call(this, e, t);
	return h(ds, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, oc = t[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function sc(e) {
	let t = oa(e), n = oc.get(t) ?? new nc(t);
	return oc.set(t, n), n;
}
// client/src/like-counter-element.ts
var cc, lc = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", uc = /* @__PURE__ */ new WeakMap(), dc = /* @__PURE__ */ new WeakMap(), el = /* @__PURE__ */ new WeakMap(), tl = /* @__PURE__ */ new WeakMap(), nl = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakSet(), n = class extends ac {
	constructor(...e) {
		super(...e), v(this, rl), f(this, uc, void 0), f(this, dc, {}), f(this, el, {}), f(this, tl, void 0), f(this, nl, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(nl, this, e), c(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		c(this, "gateway", e);
	}
	connectedCallback() {
		o(this, ["video", "gateway"]), this.shadowRoot || ld(this, lc, a(), i("span", "count"), document.createElement("i")), p(rl, this, al).call(this);
	}
	disconnectedCallback() {
		m(uc, this)?.call(this), h(uc, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(tl, this, te(n)), m(uc, this) && (e === "video" || e === "gateway" || e === "live" ? p(rl, this, al).call(this) : n !== t && p(rl, this, ol).call(this, m(el, this)));
	}
};
function al() {
	m(uc, this)?.call(this);
	let e = s(this, m(nl, this)), t = sc(this.gateway ?? cc.gatewayOf(this)), n = m(dc, this);
	h(dc, this, {
		id: e,
		counter: t
	}), n.id !== void 0 && e !== n.id && h(tl, this, void 0), p(rl, this, ol).call(this, e === n.id && t === n.counter ? m(el, this) : {});
	let r = t.followTotals(e === void 0 ? [] : [e], (e) => p(rl, this, ol).call(this, e), (e) => {
		p(rl, this, ol).call(this, {
			...m(el, this),
			stale: (m(el, this).total ?? m(tl, this)) !== void 0,
			error: e
		}), se(this, e);
	}, { live: !ee(this, "live") }), i = e === void 0 ? void 0 : ie(this, () => t.prefer(e));
	h(uc, this, () => {
		r(), i?.();
	});
}
function ol(e) {
	let { total: t = m(tl, this), stale: n, error: r } = h(el, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = ne(this, t), a.textContent = t === void 0 ? "" : ` ${p(rl, this, sl).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), c(this, "error", r?.message);
}
function sl(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(u(this)).select(e)}`) ?? t;
}
cc = n, y(n, "observedAttributes", [
	"video",
	"gateway",
	"live",
	"total",
	"compact",
	"lang",
	"stale",
	"error",
	"label",
	"label-zero",
	"label-one",
	"label-two",
	"label-few",
	"label-many"
]), y(n, "gatewayOf", () => ""), n.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", n);
var cl = 1e4, ll = 4, ul = /* @__PURE__ */ new WeakMap(), dl = /* @__PURE__ */ new WeakMap(), eu = /* @__PURE__ */ new WeakMap(), tu = /* @__PURE__ */ new WeakMap(), nu = /* @__PURE__ */ new WeakSet(), ru = class {
	constructor(e) {
		v(this, nu), y(this, "region", i("div", "status")), f(this, ul, i("span", "message")), f(this, dl, void 0), f(this, eu, void 0), f(this, tu, 0), h(dl, this, e), this.region.setAttribute("role", "status"), this.region.append(m(ul, this));
	}
	say(e) {
		if (clearTimeout(m(eu, this)), m(tu, this) && cancelAnimationFrame(m(tu, this)), m(ul, this).textContent = "", !e) return m(ul, this).removeAttribute("popover");
		h(eu, this, setTimeout(() => this.say(""), cl)), "showPopover" in m(ul, this) && getComputedStyle(m(ul, this)).position === "fixed" && p(nu, this, iu).call(this), m(ul, this).textContent = e;
	}
};
function iu() {
	let e = m(ul, this);
	if (h(tu, this, requestAnimationFrame(() => p(nu, this, iu).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(dl, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - ll);
	e.style.setProperty("--x", `${Math.max(ll, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var au = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:hover{border-color:currentColor}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", ou = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, su = /* @__PURE__ */ new Set(), cu, lu = /* @__PURE__ */ new WeakMap(), uu = /* @__PURE__ */ new WeakMap(), du = /* @__PURE__ */ new WeakMap(), ed = /* @__PURE__ */ new WeakMap(), td = /* @__PURE__ */ new WeakMap(), nd = /* @__PURE__ */ new WeakMap(), rd = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), id = /* @__PURE__ */ new WeakMap(), ad = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakSet(), r = class extends ac {
	constructor(...e) {
		super(...e), v(this, j), f(this, lu, void 0), f(this, uu, void 0), f(this, du, void 0), f(this, ed, {}), f(this, td, {}), f(this, nd, !1), f(this, rd, {}), f(this, A, {}), f(this, id, !1), f(this, ad, !1), f(this, od, void 0), f(this, sd, void 0), f(this, cd, void 0);
	}
	static get viewer() {
		return cu;
	}
	static set viewer(e) {
		cu = e;
		for (let e of su) p(j, e, tf).call(e);
	}
	get viewer() {
		return m(lu, this) ?? cu;
	}
	set viewer(e) {
		e !== m(lu, this) && (h(lu, this, e), p(j, this, tf).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(uu, this, e), c(this, "video", e);
	}
	connectedCallback() {
		o(this, ["video", "viewer"]), m(du, this) ?? h(du, this, p(j, this, dd).call(this)), su.add(this), p(j, this, nf).call(this);
	}
	disconnectedCallback() {
		su.delete(this), p(j, this, tf).call(this);
	}
	attributeChangedCallback(e, t, n) {
		m(id, this) || (e === "pressed" && (m(td, this).liked = h(nd, this, l(n))), e === "total" && (m(td, this).total = te(n)), p(j, this, tf).call(this));
	}
	focus(e) {
		m(du, this)?.button.focus(e);
	}
};
function ud() {
	return s(this, m(uu, this));
}
function dd() {
	let e = i("button", "button"), t = {
		button: e,
		heart: a(),
		label: i("span", "label"),
		count: i("span", "count"),
		message: new ru(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => {
		e.preventDefault(), p(j, this, of).call(this);
	}, ld(this, au, e, t.count, t.message.region), t;
}
function ef() {
	let { button: e, label: t } = m(du, this);
	t.textContent = this.getAttribute("label") || "Like", c(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function tf() {
	m(ad, this) || (h(ad, this, !0), queueMicrotask(() => {
		h(ad, this, !1), p(j, this, nf).call(this);
	}));
}
function nf() {
	let e = m(sd, this);
	if (m(cd, this)?.call(this), h(sd, this, h(cd, this, void 0)), !su.has(this)) return e && h(rd, this, {
		liked: m(A, this).liked,
		total: m(A, this).total
	}), e?.();
	let [t, n, r, i] = [
		ud.call(p(j, this)),
		this.viewer,
		m(ed, this),
		rf.call(p(j, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(td, this) : {
		...m(rd, this),
		...m(td, this)
	};
	m(td, this).total !== void 0 && (o.liked ??= m(nd, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(A, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p(j, this, cf).call(this, ""), h(ed, this, {
		id: t,
		viewer: n
	}), h(rd, this, o), h(td, this, {}), p(j, this, ef).call(this), p(j, this, af).call(this, s ? m(A, this) : o), t !== void 0 && n && (h(sd, this, n.follow(t, (e) => p(j, this, af).call(this, e), {
		count: i,
		live: !ee(this, "live"),
		initial: o
	})), i && h(cd, this, ie(this, () => n.counter.prefer(t)))), e?.();
}
function rf() {
	return !ee(this, "count");
}
function af(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: l, heart: ee, count: te } = m(du, this), u = m(A, this);
	h(A, this, e), c(l, "aria-pressed", !!t), c(ee, "fill", t ? "currentColor" : "none"), te.textContent = rf.call(p(j, this)) ? ne(this, n) : "", h(id, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) c(this, e, n ? "" : null);
	c(this, "error", s?.message), h(id, this, !1);
	let d = !t != !u.liked;
	(d || !a != !u.delayed) && p(j, this, cf).call(this, a ? p(j, this, sf).call(this, "delayed") : ""), d && u.pending && !i && s && "kind" in s && p(j, this, cf).call(this, p(j, this, sf).call(this, s.kind)), s && s.message !== u.error?.message && se(this, s);
}
function of() {
	m(ad, this) && p(j, this, nf).call(this);
	let { id: e, viewer: t } = m(ed, this);
	if (p(j, this, cf).call(this, m(A, this).delayed ? p(j, this, sf).call(this, "delayed") : ""), e === void 0 || !t) return p(j, this, af).call(this, {
		...m(A, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(od, this)?.id !== e || m(od, this).ended) && h(od, this, {
		id: e,
		before: m(A, this).liked
	});
	let n = m(od, this);
	h(rd, this, {}), t.toggle(e).then((t) => {
		let r = !n.ended && t !== n.before;
		n.ended = !0, r && this.dispatchEvent(new CustomEvent("likechange", {
			bubbles: !0,
			composed: !0,
			detail: {
				video: String(e),
				liked: t
			}
		}));
	}, ({ kind: t = "failed" }) => {
		n.ended = !0, e === ud.call(p(j, this)) && (t !== "signed-out" || this.dispatchEvent(new Event("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && p(j, this, cf).call(this, p(j, this, sf).call(this, t));
	});
}
function sf(e) {
	return this.getAttribute(`${e}-text`) ?? ou[e];
}
function cf(e) {
	m(du, this).message.say(e);
}
y(r, "observedAttributes", [
	"video",
	"count",
	"live",
	"label",
	"subject",
	"total",
	"compact",
	"lang",
	"pressed",
	"pending",
	"delayed",
	"stale",
	"signed-out",
	"error"
]);
var lf = 6e4, uf = 5e3, df = {
	first: 500,
	last: 3e4
}, ep = 6e4, tp = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), np = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), rp = /* @__PURE__ */ new WeakMap(), ip = /* @__PURE__ */ new WeakMap(), ap = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), op = /* @__PURE__ */ new WeakMap(), sp = /* @__PURE__ */ new WeakMap(), cp = /* @__PURE__ */ new WeakMap(), lp = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakSet(), up = class e {
	constructor(e) {
		v(this, B), f(this, tp, void 0), f(this, M, void 0), f(this, N, void 0), f(this, P, 0), f(this, F, "idle"), f(this, I, void 0), f(this, np, void 0), f(this, L, []), f(this, rp, 0), f(this, ip, 0), f(this, ap, !1), f(this, R, 0), f(this, z, 0), f(this, op, 0), f(this, sp, []), f(this, cp, void 0), f(this, lp, void 0), h(tp, this, e);
	}
	get liked() {
		return m(F, this) === "write" ? m(N, this).liked : m(M, this);
	}
	get pending() {
		return m(F, this) !== "idle";
	}
	get unsent() {
		return m(F, this) === "write" && m(N, this).until ? m(N, this) : void 0;
	}
	get delayed() {
		return m(F, this) === "write" && m(ap, this);
	}
	get clickError() {
		return m(cp, this);
	}
	get readError() {
		return m(lp, this);
	}
	get due() {
		return m(I, this) ? 1e400 : m(F, this) === "write" ? m(rp, this) : m(R, this);
	}
	busy(e) {
		return this.pending || m(sp, this).some(({ until: t }) => e < t + uf);
	}
	assume(e) {
		m(M, this) ?? h(M, this, e);
	}
	press(e, t, n) {
		h(P, this, Math.max(t, m(P, this) + 1)), h(N, this, {
			liked: e,
			at: m(P, this),
			...n && { until: n }
		}), h(z, this, 0), this.hurry(), p(B, this, nm).call(this);
	}
	resume(e, t) {
		e.at <= m(P, this) || (p(B, this, em).call(this, {
			...e,
			until: t + lf
		}), this.press(e.liked, e.at, e.until));
	}
	restored(t) {
		if (m(F, this) === "write" && !t) return this;
		let n = new e(m(tp, this));
		return h(M, n, this.liked), h(L, n, m(L, this)), this.pending && h(F, n, "verify"), n;
	}
	hurry() {
		h(rp, this, m(ip, this));
	}
	letGo() {
		m(N, this) && h(N, this, {
			liked: m(N, this).liked,
			at: m(N, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(np, this, void 0), h(R, this, 0), t && m(L, this).push(t), n && p(B, this, em).call(this, n), e && (m(I, this) && m(I, this).click.liked !== e.liked && (m(I, this).crossed = !0), e.at > m(P, this) || e.at === m(P, this) && (e.liked || !m(N, this)?.liked) ? (h(P, this, e.at), h(N, this, e), h(M, this, e.liked), h(cp, this, void 0), h(z, this, 0), m(I, this) || h(F, this, "idle")) : m(N, this) && m(N, this).liked !== e.liked && p(B, this, nm).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return m(F, this) === "write" ? (h(z, this, (t = m(z, this), ++t)), h(I, this, {
			click: m(N, this),
			covers: m(L, this).length,
			crossed: !1
		}), { write: m(N, this) }) : (h(R, this, 1e400), h(np, this, { after: m(L, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = m(I, this), a = n.liked === m(N, this).liked;
		if (h(I, this, void 0), h(R, this, h(op, this, 0)), h(ap, this, typeof e != "string"), typeof e == "string") return m(L, this).splice(0, r, e), h(M, this, n.liked), a && !i && h(F, this, "verify"), {
			click: a ? m(N, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (m(N, this).until ?? 0), c = a && !s && (o > ep || m(z, this) >= 5);
		return (s || o <= ep) && (h(ip, this, t + o), h(rp, this, t + (c ? o : p(B, this, rm).call(this, m(z, this), o)))), c && (h(ap, this, !1), h(F, this, "idle"), h(N, this, void 0), h(cp, this, e)), o < 1e400 ? { lost: p(B, this, em).call(this, {
			...n,
			until: t + lf
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(np, this) && (h(np, this, void 0), h(lp, this, t instanceof T ? t : void 0), t instanceof T ? p(B, this, tm).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(M, this) ?? h(M, this, t.liked), p(B, this, tm).call(this, 0, r)) : (h(op, this, 0), m(L, this).shift(), t.abandoned && m(L, this).length === 0 && t.liked !== m(M, this) && h(cp, this, new T("failed", "the click could not be confirmed")), m(L, this).length === 0 ? p(B, this, dp).call(this, t.liked, n, r) : h(R, this, 0)), !0);
	}
};
function dp(e, t, n) {
	let r = m(N, this)?.liked === !e;
	h(M, this, e);
	let i = m(sp, this).some((n) => n.liked === e && n.at <= m(P, this) && t < n.until + 6e4);
	if (r && i && (m(z, this) < 5 || n < (m(N, this).until ?? 0))) return h(rp, this, Math.max(m(rp, this), n + p(B, this, rm).call(this, m(z, this), 0))), p(B, this, nm).call(this);
	r && !e && this.pending && h(cp, this, new T("refused", "the like was not counted; the viewer may be at a limit")), r || h(z, this, 0), m(sp, this).some((n) => n.liked !== e && t < n.until) && h(R, this, n + uf), h(F, this, "idle");
}
function em(e) {
	return h(sp, this, [...m(sp, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function tm(e, t) {
	var n;
	(h(op, this, (n = m(op, this), ++n)) >= 5 || e === void 0) && h(F, this, "idle"), e !== void 0 && h(R, this, t + p(B, this, rm).call(this, m(op, this), Math.min(e, ep)));
}
function nm() {
	h(F, this, "write"), h(np, this, h(cp, this, void 0));
}
function rm(e, t) {
	return Math.max(t, Math.min(df.first * 2 ** (e - 1), df.last)) * (1 + m(tp, this).call(this) / 2);
}
// client/src/count.ts
var im = 1e4, am = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), om = /* @__PURE__ */ new WeakMap(), sm = /* @__PURE__ */ new WeakSet(), cm = class {
	constructor() {
		v(this, sm), f(this, am, void 0), f(this, V, void 0), f(this, H, void 0), f(this, om, void 0);
	}
	get held() {
		return m(H, this) === void 0 ? void 0 : {
			others: m(V, this),
			until: m(H, this)
		};
	}
	get due() {
		return m(H, this) ?? 1e400;
	}
	hold(e) {
		m(V, this) ?? h(V, this, p(sm, this, lm).call(this, e) ?? m(om, this)?.others), h(H, this, 1e400);
	}
	mark(e) {
		m(om, this) ?? h(om, this, { others: m(V, this) ?? p(sm, this, lm).call(this, e) });
	}
	checked(e) {
		e && m(om, this) && this.hold(void 0), h(om, this, void 0);
	}
	resume({ others: e }) {
		m(V, this) ?? h(V, this, m(om, this)?.others ?? e), h(H, this, 1e400);
	}
	release() {
		h(V, this, h(H, this, void 0));
	}
	update(e, t, n) {
		h(am, this, e), m(H, this) !== void 0 && h(H, this, t ? 1e400 : Math.min(m(H, this), n + im)), m(V, this) !== void 0 && e !== void 0 && h(V, this, Math.max(e - 1, Math.min(m(V, this), e)));
	}
	agrees(e) {
		return m(V, this) !== void 0 && e !== void 0 && this.shown(e) === m(am, this);
	}
	shown(e) {
		if (m(am, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(V, this) === void 0 || e === void 0 ? m(am, this) : m(V, this) + t);
	}
};
function lm(e) {
	return m(am, this) === void 0 || e === void 0 ? void 0 : m(am, this) - Number(e);
}
// client/src/kept.ts
var um = /* @__PURE__ */ new WeakMap(), dm = class {
	constructor(e, t) {
		f(this, um, void 0), h(um, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return eh((t) => JSON.parse(t.getItem(m(um, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(um, this) + e;
		return !!eh((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, JSON.stringify(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (eh((e) => Array.from({ length: e.length }, (t, n) => e.key(n) ?? "")) ?? []).filter((e) => e.startsWith(m(um, this))).map((e) => e.slice(m(um, this).length));
	}
}, eh = (e) => il(() => _ && e(localStorage)), th = 1e4, nh = /* @__PURE__ */ new WeakMap(), rh = /* @__PURE__ */ new WeakSet(), ih = class {
	constructor(e) {
		v(this, rh), f(this, nh, void 0), h(nh, this, new dm(e, "click"));
	}
	put(e) {
		return p(rh, this, ah).call(this, e) || m(nh, this).set(oh(e), e);
	}
	remove(e) {
		p(rh, this, ah).call(this, e) || m(nh, this).set(oh(e));
	}
	all(e) {
		return m(nh, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + th));
	}
};
function ah(e) {
	return (m(nh, this).get(oh(e))?.click?.at ?? 0) > e.click.at;
}
var oh = ({ who: e, id: t }) => JSON.stringify([e, t]);
// client/src/token.ts
function sh(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var ch = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function lh(e) {
	let t = sh(e);
	if (!t) throw new T("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? JSON.stringify(Object.entries(t).filter(([e]) => !ch.has(e))));
}
var uh = 864e5, 
// client/src/guest.ts
dh = "\0guest", eg = 864e5, tg = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), ng = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakSet(), rg = class {
	constructor(e) {
		v(this, W), f(this, tg, void 0), f(this, U, void 0), f(this, ng, void 0), h(tg, this, e), h(U, this, new dm(e.gateway, "guest"));
	}
	get exists() {
		return !!(sg.call(p(W, this)) ?? p(W, this, G).call(this));
	}
	get possible() {
		return this.exists || m(U, this).set("probe", "0".repeat(64)) && m(U, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(W, this, G).call(this);
		try {
			if (r) return await p(W, this, og).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(sg.call(p(W, this)) ?? n)) throw e;
		}
		if (!sg.call(p(W, this)) && !m(U, this).set("secret", cg())) throw new T("failed", "the browser's storage is full");
		(n || !m(ng, this)) && h(ng, this, p(W, this, ag).call(this, n).finally(() => h(ng, this, void 0)));
		let { token: i, receipt: a } = await m(ng, this);
		return n && a ? { receipt: a } : p(W, this, og).call(this, "pass", i, e, t);
	}
	async renew() {
		let e = p(W, this, G).call(this);
		e && Date.now() >= e.since + eg && await p(W, this, ag).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(U, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(W, this, ig).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function ig(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = p(W, this, G).call(this, e) ?? g(new T("failed", "another tab has moved the guest", 0));
		return p(W, this, og).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(p(W, this, G).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : g(e));
		if (a.length === 0 && s) throw new T("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", sa(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), m(U, this).set(e), e === "pass" && m(U, this).set("secret"));
}
async function ag(e, t) {
	let [n, r] = [sg.call(p(W, this)), p(W, this, G).call(this)], i = await m(tg, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [p(W, this, G).call(this), lh(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && lh(a.token) === o;
	return (!a || s || m(U, this).set(`former ${lh(a.token)}`, a)) && (m(U, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), m(U, this).set(`former ${o}`)), i;
}
async function og(e, t, n, r) {
	let i = await m(tg, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(W, this, G).call(this, e), i];
	return o && a && lh(a.token) === lh(t) && m(U, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function sg() {
	return m(U, this).get("secret");
}
function G(e = "pass") {
	return m(U, this).get(e);
}
var cg = () => Array.from(crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16)), (e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
lg = 36e5, ug = /* @__PURE__ */ new WeakMap(), dg = /* @__PURE__ */ new WeakMap(), e_ = class {
	constructor(e) {
		y(this, "receipt", void 0), f(this, ug, void 0), f(this, dg, /* @__PURE__ */ new Map()), h(ug, this, e);
	}
	forget() {
		this.receipt = void 0, m(dg, this).clear();
	}
	abandoned(e, t) {
		return t - (m(dg, this).get(e) ?? t) >= lg;
	}
	async write(e, t) {
		let { receipt: n } = await m(ug, this).request(e, t ? sa(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new T("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return m(dg, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(dt(e), t);
		if (!Array.isArray(n)) throw new T("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return m(ug, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(ug, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(dg, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(dg, this).get(t) ?? -1e400) < lg) throw new T("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
t_ = /* @__PURE__ */ new WeakMap(), n_ = /* @__PURE__ */ new WeakMap(), r_ = /* @__PURE__ */ new WeakMap(), i_ = /* @__PURE__ */ new WeakMap(), a_ = /* @__PURE__ */ new WeakSet(), o_ = class {
	constructor(e = "", t) {
		v(this, a_), y(this, "gateway", void 0), f(this, t_, void 0), f(this, n_, void 0), f(this, r_, void 0), f(this, i_, void 0), this.gateway = oa(e), h(t_, this, t);
	}
	prepare() {
		m(t_, this) === void 0 && p(a_, this, s_).call(this).catch(() => void 0);
	}
	expire() {
		h(r_, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(a_, this, s_).call(this).catch((e) => m(i_, this) ?? g(e))).guests;
		m(n_, this) ?? h(n_, this, aa(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(n_, this).catch(() => p(a_, this, s_).call(this));
		return !!(m(i_, this) ?? h(i_, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return aa(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(t_, this) ?? (m(i_, this) ?? await p(a_, this, s_).call(this)).api;
		return aa(oa(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (m(t_, this) !== void 0) throw e;
			this.expire();
			let t = p(a_, this, s_).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new T("failed", "the API has moved", 0) : e;
		});
	}
};
function s_() {
	return m(r_, this) ?? h(r_, this, aa(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(i_, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var c_ = 1e4, l_ = /* @__PURE__ */ new WeakMap(), u_ = /* @__PURE__ */ new WeakMap(), d_ = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), e1 = /* @__PURE__ */ new WeakMap(), t1 = /* @__PURE__ */ new WeakMap(), n1 = /* @__PURE__ */ new WeakMap(), r1 = /* @__PURE__ */ new WeakMap(), i1 = /* @__PURE__ */ new WeakSet(), a1 = class {
	constructor(e, t, n) {
		v(this, i1), y(this, "gateway", void 0), y(this, "who", void 0), f(this, l_, void 0), f(this, u_, void 0), f(this, d_, void 0), f(this, K, void 0), f(this, q, void 0), f(this, J, void 0), f(this, e1, void 0), f(this, t1, !1), f(this, n1, !0), f(this, r1, 0), h(q, this, new o_(e.gateway, e.api)), this.gateway = m(q, this).gateway, h(l_, this, e), h(u_, this, t), h(d_, this, n), h(K, this, new rg(m(q, this)));
	}
	async insist() {
		if (h(n1, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(q, this).expire(), h(J, this, void 0), clearTimeout(m(e1, this));
	}
	reset() {
		this.expire(), p(i1, this, c1).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(J, this) ?? h(J, this, p(i1, this, s1).call(this, p(i1, this, o1).call(this))), t = await e.catch((e) => new T("failed", `no token: ${String(e)}`, 0));
			if (e === m(J, this) || m(J, this) === void 0 && t instanceof T) {
				if (t instanceof T) throw this.expire(), t;
				return p(i1, this, c1).call(this, m(l_, this).name ?? (t === "\0guest" ? "\0guest" : t ? lh(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(r1, this), i = () => {
			if (this.who === null || r !== m(r1, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(J, this), this.who === dh];
			if (i(), s && !m(K, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(d_, this).call(this) && m(q, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(l_, this).name ?? "me")}`, l = await (s ? m(K, this).request(e, t, n) : m(q, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof T)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(J, this) && (h(t1, this, !0), this.expire());
		}
	}
	async adoptGuest(e) {
		let t = this.who === dh;
		t && await m(K, this).renew().catch(() => void 0), await m(K, this).move(e, !t);
	}
	gone() {
		return this.who === null ? new T("signed-out", "nobody is signed in") : new T("failed", "the viewer has changed");
	}
};
async function o1() {
	let e = m(t1, this);
	h(t1, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, ia, "the function did not answer in time");
		(async () => m(l_, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || m(l_, this).name !== void 0 || !m(K, this).possible) return t;
	let { exists: n } = m(K, this);
	return await m(q, this).guests(m(n1, this) && !n).catch((e) => n || e.status !== 404 && g(e)) ? dh : t;
}
function s1(e) {
	let t = () => {
		if (_?.hidden || !m(d_, this).call(this)) return this.expire();
		let t = p(i1, this, o1).call(this);
		t.then(() => {
			e === m(J, this) && (h(J, this, p(i1, this, s1).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(c_));
	}, n = (n) => {
		_ && e === m(J, this) && h(e1, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = sh(e) ?? {};
		if (typeof n != "number") return uh;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(uh, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function c1(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(r1, this, (t = m(r1, this), ++t)), this.who = e, m(u_, this).call(this, n);
}
// client/src/video.ts
var l1 = 36e5, u1 = (e) => ({
	id: e,
	choice: new up(Math.random),
	count: new cm(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), d1 = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, e0 = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function t0(e, t, n) {
	let r = t.get(e.id);
	r && r.who === n && e.since < r.until && e.count.resume(r);
}
// client/src/viewer.ts
var n0 = 20, r0 = 200, i0 = 5e3, a0 = 6e5, Y = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), o0 = /* @__PURE__ */ new WeakMap(), s0 = /* @__PURE__ */ new WeakMap(), c0 = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), l0 = /* @__PURE__ */ new WeakMap(), u0 = /* @__PURE__ */ new WeakMap(), d0 = /* @__PURE__ */ new WeakMap(), ev = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), tv = class {
	constructor(e = {}) {
		v(this, Q), y(this, "counter", void 0), f(this, Y, void 0), f(this, X, void 0), f(this, o0, void 0), f(this, s0, void 0), f(this, c0, void 0), f(this, Z, /* @__PURE__ */ new Map()), f(this, l0, !1), f(this, u0, void 0), f(this, d0, void 0), f(this, ev, 1e400), h(Y, this, new a1(e, (e) => p(Q, this, sv).call(this, e), () => m(Z, this).size > 0)), h(X, this, new e_(m(Y, this))), h(o0, this, !!e.token || e.name !== void 0), h(s0, this, new ih(m(Y, this).gateway)), h(c0, this, new dm(m(Y, this).gateway, "count")), m(c0, this).sift(({ until: e }) => Date.now() < e), this.counter = e.counter ?? sc(m(Y, this).gateway), m(s0, this).all(Date.now()).length !== 0 && queueMicrotask(() => {
			m(o0, this) && p(Q, this, cv).call(this, void 0), p(Q, this, ov).call(this);
		});
	}
	like(e) {
		return p(Q, this, nv).call(this, e, !0);
	}
	unlike(e) {
		return p(Q, this, nv).call(this, e, !1);
	}
	toggle(e) {
		return p(Q, this, nv).call(this, e, !m(Z, this).get(String(e))?.choice.liked, Date.now() + l1);
	}
	async check(e) {
		let t = [];
		for (let n of lt(ot(e, g), r0)) t.push(...(await m(X, this).check(n, m(X, this).receipt)).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(X, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, m(X, this).receipt);
	}
	async erase() {
		let { who: e } = m(Y, this);
		for (let e of m(Z, this).values()) e.choice.letGo(), p(Q, this, $).call(this, e);
		if (await Promise.all([...m(Z, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== m(Y, this).who) throw m(Y, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(X, this).write("DELETE")
		};
		p(Q, this, uv).call(this, void 0, t), p(Q, this, dv).call(this, void 0, t);
	}
	reset() {
		m(Y, this).reset(), p(Q, this, ov).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {} } = {}) {
		let [a] = ot([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (a === void 0) return () => void 0;
		let [o, s] = [p(Q, this, rv).call(this, a), {
			changed: t,
			counts: n,
			live: r
		}], c = (e) => {
			Object.assign(o, e), p(Q, this, $).call(this, o);
		};
		o.followers.add(s), m(o0, this) && m(Y, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return p(Q, this, $).call(this, o), () => {
			l(), o.followers.delete(s), p(Q, this, ey).call(this, Date.now() + n0);
		};
	}
};
async function nv(e, t, n) {
	let r = ot([e], g)[0];
	m(Y, this).who === null && await m(Y, this).insist();
	let { choice: i, count: a, waiters: o } = p(Q, this, rv).call(this, r);
	a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(Q, this, ny).call(this);
	let c = await s;
	return c instanceof T ? g(c) : c;
}
function rv(e) {
	_ && !m(l0, this) && p(Q, this, iv).call(this, _);
	let t = m(Z, this).get(e);
	return t || (t = u1(e), m(Z, this).set(e, t), t0(t, m(c0, this), m(Y, this).who)), t;
}
function iv(e) {
	h(l0, this, !0);
	let t = () => il(() => {
		h(u0, this, new BroadcastChannel(`like-button ${m(Y, this).gateway}`)), m(u0, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(Y, this).who) return n && p(Q, this, dv).call(this, t, n);
			n || p(Q, this, ov).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(Z, this).values()) t.mark(e.liked);
		if (!e.hidden) {
			m(Y, this).expire();
			for (let { choice: e } of m(Z, this).values()) e.hurry();
			p(Q, this, dv).call(this, void 0, {});
		}
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		m(u0, this)?.close(), h(u0, this, void 0), p(Q, this, ty).call(this);
		for (let { unsent: e } of m(Z, this).values()) e && !e.who && m(s0, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(u0, this) || t(), n(), p(Q, this, av).call(this));
	});
}
function av() {
	for (let e of m(Z, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(Q, this, $).call(this, e);
	let { who: e } = m(Y, this);
	e && p(Q, this, cv).call(this, e), m(Y, this).identify().then(() => m(o0, this) && m(Y, this).who && p(Q, this, cv).call(this, void 0), () => void 0);
}
function ov() {
	m(Y, this).expire(), m(Y, this).identify().catch(() => void 0);
}
function sv(e) {
	let { who: t } = m(Y, this);
	if (t !== void 0 && p(Q, this, uv).call(this), e) {
		m(X, this).forget();
		for (let e of m(Z, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(Y, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new up(Math.random), !m(o0, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new cm(), e0(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(Z, this).values()) t0(e, m(c0, this), m(Y, this).who), p(Q, this, $).call(this, e);
	t && (m(o0, this) && p(Q, this, cv).call(this, void 0), p(Q, this, cv).call(this, t), p(Q, this, lv).call(this, t));
}
function cv(e) {
	let t = Date.now();
	for (let n of m(s0, this).all(t).filter(({ who: t }) => t === e)) {
		let e = p(Q, this, rv).call(this, n.id);
		n.who !== m(Y, this).who && m(s0, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t), p(Q, this, $).call(this, e);
	}
}
async function lv(e, t = i0) {
	let n = await m(Y, this).adoptGuest(async (t) => {
		if (e !== m(Y, this).who) throw m(Y, this).gone();
		let n = await m(X, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : g(e));
		if (!n) return !1;
		p(Q, this, uv).call(this, t, { receipt: n }), p(Q, this, dv).call(this, t, { receipt: n });
		let { liked: r } = await m(X, this).check([t], n);
		return r.includes(t) || g(new T("refused", "the viewer may be at a limit", a0));
	}).catch((e) => e);
	e === m(Y, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && p(Q, this, cv).call(this, dh) : setTimeout(() => void p(Q, this, lv).call(this, e, Math.min(2 * t, a0)), Math.max(n.retryAfter, t)));
}
function uv(e, t) {
	m(u0, this)?.postMessage({
		who: m(Y, this).who,
		id: e,
		news: t
	});
}
function dv(e, t) {
	t.receipt && m(X, this).keep(t.receipt);
	for (let [n, r] of m(Z, this)) (e === void 0 || e === n) && (t.click && e0(r) && t0(r, m(c0, this), m(Y, this).who), t.receipt && (e !== void 0 || r.choice.liked) && r.count.hold(t.click && r.choice.liked), r.choice.hear(t), p(Q, this, $).call(this, r));
}
function $(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		m(Y, this),
		Date.now()
	];
	(function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	})(e, m(s0, this), m(o0, this) ? r ?? void 0 : dh), n.update(e.likes?.total, t.pending, i), function(e, t, n, r) {
		let { held: i } = e.count, a = n && i ? {
			who: n,
			...i
		} : void 0;
		e.held !== JSON.stringify(a) && (e.held = JSON.stringify(a), t.set(e.id, a && {
			...a,
			until: Math.min(a.until, r + 36e5)
		}));
	}(e, m(c0, this), r, i), p(Q, this, ey).call(this, Math.max(i + n0, Math.min(t.due, d1(e)))), function(e, t) {
		let { choice: n, count: r, likes: i, countError: a, followers: o } = e, { liked: s, pending: c, delayed: l, clickError: ee, readError: te } = n;
		if (!c) for (let t of e.waiters.splice(0)) t(ee ?? !!s);
		let u = r.shown(s), ne = ee ?? (t ? void 0 : te) ?? a, d = {
			liked: s,
			total: u,
			stale: !!i && (i.stale || !!a),
			pending: c,
			delayed: l,
			signedOut: t,
			error: ne
		};
		for (let e of [...o]) Object.entries(d).every(([t, n]) => e.last?.[t] === n) || (e.last = d, queueMicrotask(() => o.has(e) && e.changed(d)));
	}(e, r === null);
}
function ey(e) {
	e >= m(ev, this) || (p(Q, this, ty).call(this), h(ev, this, e), h(d0, this, setTimeout(() => p(Q, this, ny).call(this), e - Date.now())));
}
function ty() {
	clearTimeout(m(d0, this)), h(ev, this, 1e400);
}
function ny() {
	p(Q, this, ty).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(Z, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			m(Z, this).delete(n);
			continue;
		}
		e >= d1(r) && p(Q, this, ry).call(this, r);
		let o = i.next(e);
		o && "write" in o ? m(X, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(Q, this, uv).call(this, n, t), p(Q, this, $).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), p(Q, this, $).call(this, r);
	}
	for (let [e, n] of t) for (let t of lt([...n.keys()], r0)) p(Q, this, iy).call(this, t, n, e);
}
async function ry(e) {
	let { id: t, choice: n, count: r } = e;
	if (e0(e) && r.agrees(n.liked)) return r.release();
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(X, this), n];
	await (this.counter.refresh?.(t) ?? !0) && !e.choice.pending && a === e.choice.liked && i === m(X, this).receipt && r.release(), p(Q, this, $).call(this, e);
}
async function iy(e, t, n) {
	let r = Date.now(), i = await m(X, this).check(e, n).catch((e) => e), a = !!n && m(X, this).abandoned(n, r);
	for (let o of e) {
		let e = i instanceof T ? i : {
			liked: i.liked.includes(o),
			stale: i.stale,
			abandoned: a
		}, s = m(Z, this).get(o);
		if (!s) continue;
		let { choice: c, count: l, choice: { liked: ee } } = s;
		c.read(t.get(o), e, r, Date.now()) && l.checked(!ee != !c.liked), p(Q, this, $).call(this, s), !n && l.held?.others === void 0 && d1(s) < 1e400 && this.counter.refresh?.(o);
	}
}
// client/src/button.ts
var ay = e("like-button", r), 
// client/src/embed-button.ts
oy = import.meta.url;
ay.viewer ??= new tv({ gateway: new URL(".", oy) });
export { ay as LikeButtonElement, T as LikeError, tv as Viewer };
