// client/src/attempt.ts
function i(e) {
	try {
		return e();
	} catch {}
}
// client/src/log.ts
var nl = /* @__PURE__ */ new Set();
function tu(e, t, ...n) {
	nl.has(String(t)) || (nl.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var of = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function a(e, t, ...n) {
	let r = i(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let a = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	a.append(...n), r && (a.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => s(e)) : s(e);
}
var o = 30;
function s(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > o) && tu("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function c(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function l() {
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
function ee(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function u(e, t) {
	let n = e.getAttribute("video") || void 0;
	return n === String(t) ? t ?? n : n;
}
function d(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var te = (e) => e !== null && e !== "false", ne = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), re = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function ie(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ie(e.getRootNode().host));
	return i(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function ae(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ie(e), te(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var oe = /* @__PURE__ */ new WeakMap(), se;
function ce(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return se ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) oe.get(t)?.(n);
	}, { rootMargin: "25%" }), oe.set(e, r), se.observe(e), () => {
		se.unobserve(e), oe.delete(e), r(!1);
	};
}
function le(e, t) {
	let { message: n } = t;
	d(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: n,
		cancelable: !0
	})) && tu("error", t);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function ue(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function f(e, t, n) {
	ue(e, t), t.set(e, n);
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
var de = 5e3, et = 6e4;
function tt({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var nt = /* @__PURE__ */ new WeakMap(), rt = /* @__PURE__ */ new WeakMap(), it = class {
	constructor() {
		f(this, nt, 0), f(this, rt, 0);
	}
	get waits() {
		return Date.now() < m(rt, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? tt(e.cause) : 0;
		h(rt, this, Date.now() + Math.max(r, Math.min(de * (2 ** (h(nt, this, (t = m(nt, this), n = t++, t)), n) - 1), et)));
	}
	worked() {
		h(nt, this, h(rt, this, 0));
	}
}, 
// client/src/ids.ts
at = 128, ot = (e) => typeof e == "object" && e ? [...e] : [e], st = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function ct(e, t) {
	return ot(e).flatMap((e) => {
		let n = lt(e);
		return n === void 0 ? [String(e)] : (t(st(e, n), String(e)), []);
	});
}
function lt(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return lt(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > at ? `the id has ${t} bytes of UTF-8; the limit is ${at}` : void 0;
}
function g(e) {
	throw e;
}
var ut = 7e3;
function dt(e, t) {
	let n = [], r = 1e400;
	for (let i of e) {
		let e = en(i).length + (i.includes(",") ? "&id=" : ",").length;
		(r + e > ut || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
	}
	return n;
}
var en = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function tn(e) {
	let t = e.filter((e) => !e.includes(",")).map(en), n = e.filter((e) => e.includes(",")).map((e) => `id=${en(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/page.ts
var _ = globalThis.document;
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function v(e, t) {
	ue(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function nn(e) {
	"@babel/helpers - typeof";
	return nn = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, nn(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function y(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (nn(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (nn(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return nn(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
var rn = /* @__PURE__ */ new WeakMap(), an = /* @__PURE__ */ new WeakSet(), on = class extends EventTarget {
	constructor(e) {
		super(), v(this, an), y(this, "readyState", 0), y(this, "onerror", void 0), f(this, rn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		p(an, this, sn).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, m(rn, this).abort();
	}
};
async function sn(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: m(rn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) p(an, this, cn).call(this, e);
	}
}
function cn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var ln = 20, un = 5e3, dn = 3e4, er = 2, tr = () => !!i(() => navigator.serviceWorker.controller), nr = (e) => JSON.parse(e.data), b = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakSet(), dr = /* @__PURE__ */ new WeakMap(), ei = class {
	constructor(e, t = 5e3) {
		v(this, ur), y(this, "works", !1), f(this, b, void 0), f(this, rr, void 0), f(this, ir, new it()), f(this, ar, !1), f(this, or, void 0), f(this, sr, 1e400), f(this, cr, void 0), f(this, lr, void 0), f(this, dr, () => {
			h(cr, this, void 0);
			let e = m(b, this).wanted();
			if (_?.removeEventListener("visibilitychange", m(dr, this)), e && _?.addEventListener("visibilitychange", m(dr, this)), e && !_?.hidden) return m(b, this).begin();
			p(ur, this, ti).call(this), clearTimeout(m(lr, this)), h(lr, this, void 0), m(b, this).end?.();
		}), h(b, this, e), h(rr, this, t);
	}
	get opened() {
		return m(lr, this) !== void 0;
	}
	update() {
		m(cr, this) ?? h(cr, this, setTimeout(m(dr, this), ln));
	}
	open() {
		p(ur, this, ti).call(this), this.opened || this.pollLater(), h(ar, this, m(ir, this).waits);
		let e = m(b, this).url(), t = e && !m(ar, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && i(() => ((e) => tr() ? new on(e) : new EventSource(e))(e));
		if (!t) return !1;
		h(or, this, t), h(sr, this, Date.now() + dn);
		let n = 1e400, r = () => h(sr, this, Date.now() + er * n);
		t.addEventListener("heartbeat", (e) => {
			n = nr(e).every, r();
		});
		for (let [e, n] of Object.entries(m(b, this).events)) t.addEventListener(e, (e) => {
			this.works = !0, m(ir, this).worked(), r(), n(nr(e));
		});
		return t.onerror = () => {
			tr() && t.close(), t.readyState === 2 && m(ir, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, h(sr, this, Date.now() + dn);
		}, !0;
	}
	pollLater(e = m(rr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(lr, this)), h(lr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(sr, this);
			e && this.works && m(b, this).silent?.(), (e || m(ar, this) || m(or, this)?.readyState === 2 || Date.now() > t + un) && this.open(), m(b, this).poll();
		}, e));
	}
};
function ti() {
	m(or, this)?.close(), h(or, this, void 0), h(sr, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var ni = 100, ri = 5e3, ii = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), ai = /* @__PURE__ */ new WeakMap(), oi = /* @__PURE__ */ new WeakMap(), si = /* @__PURE__ */ new WeakMap(), ci = /* @__PURE__ */ new WeakMap(), li = /* @__PURE__ */ new WeakMap(), ui = /* @__PURE__ */ new WeakMap(), di = /* @__PURE__ */ new WeakMap(), ea = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakSet(), ta = class {
	constructor(e) {
		v(this, C), f(this, ii, void 0), f(this, x, /* @__PURE__ */ new Map()), f(this, S, void 0), f(this, ai, new it()), f(this, oi, /* @__PURE__ */ new Set()), f(this, si, /* @__PURE__ */ new Set()), f(this, ci, /* @__PURE__ */ new Set()), f(this, li, 0), f(this, ui, void 0), f(this, di, !1), f(this, ea, 0), h(ii, this, e), h(S, this, new ei({
			wanted: () => aa.call(p(C, this)),
			begin: () => p(C, this, na).call(this),
			end: () => this.end(),
			url: () => m(ci, this).size > 0 ? e.url([...m(ci, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(C, this, ca).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => p(C, this, sa).call(this, (e) => !m(S, this).works || !m(ci, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(ct(e, (e, t) => a.push(setTimeout(() => eo(i, e, t)))));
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
		return m(si, this).add(t), p(C, this, ia).call(this, ni), () => void m(si, this).delete(t);
	}
	end() {
		clearTimeout(m(ui, this)), h(ui, this, void 0), h(li, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || m(ai, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(ii, this).cachedFor), r = m(ea, this);
		for (let t of e) m(oi, this).add(t);
		try {
			var i;
			let r = await m(ii, this).counts(e, (e, t) => p(C, this, la).call(this, e, t), t);
			return m(ai, this).worked(), h(ea, this, (i = m(ea, this), ++i)), p(C, this, ca).call(this, r, n), aa.call(p(C, this)) || m(S, this).update(), !r.stale;
		} catch (t) {
			m(ai, this).failed(t), !m(S, this).works && r === m(ea, this) && this.fresh(!0);
			for (let n of e) p(C, this, la).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(oi, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(di, this) && (h(di, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(x, this).values()) e.likes && p(C, this, ua).call(this, e, e.likes);
	}
};
function na() {
	let e = !m(S, this).opened;
	p(C, this, ra).call(this), p(C, this, sa).call(this, () => e);
}
function ra() {
	let { opened: e } = m(S, this), t = new Set([...m(si, this)].map(({ id: e }) => e)), n = p(C, this, oa).call(this, da), r = m(ii, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(ci, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(ci, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(li, this)) return p(C, this, ia).call(this, Math.min(m(li, this) - Date.now(), ri));
		h(li, this, Date.now() + ri);
	}
	h(ci, this, new Set(r)), m(S, this).open();
}
function ia(e) {
	m(S, this).opened && (m(ui, this) ?? h(ui, this, setTimeout(() => {
		h(ui, this, void 0), p(C, this, ra).call(this);
	}, e)));
}
function aa() {
	return [...m(x, this).values()].some((e) => da(e) || !e.likes);
}
function oa(e) {
	return [...m(x, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function sa(e) {
	let t = p(C, this, oa).call(this, (t, n) => !m(oi, this).has(n) && (!t.likes || da(t) && e(n)));
	this.read(t, m(S, this).works && t.some((e) => m(ci, this).has(e)));
}
function ca({ videos: e, stale: t = m(di, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(S, this).works ? m(di, this) : t, n);
	for (let t of e) {
		let e = m(x, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), p(C, this, ua).call(this, e, t));
	}
}
function la(e, t) {
	let n = m(x, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) eo(r, e, t);
}
function ua(e, t) {
	let n = this.shown({
		...t,
		stale: m(di, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var da = ({ followers: e }) => [...e].some(({ live: e }) => e);
function eo({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/like-error.ts
var w = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), y(this, "kind", void 0), y(this, "retryAfter", void 0), y(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, 
// client/src/requests.ts
to = 1e4;
async function no(e, t, n) {
	let r;
	try {
		let i = n ? { authorization: `Bearer ${n}` } : {};
		r = await fetch(e, {
			...t,
			headers: i,
			signal: AbortSignal.timeout?.(to)
		});
	} catch {
		let n = `COUNTER_${(t.method ?? "GET") === "GET" ? "GATEWAY" : "API"}_ORIGINS`;
		throw new w("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow this page's origin (${n})`, 0);
	}
	let { ok: i, status: a } = r, o = await r.json().catch(() => void 0);
	if (i && o) return o;
	let s = a >= 400 && a < 500 && a !== 408 && a !== 429;
	throw new w("failed", o?.detail ?? `unexpected answer with status ${a}`, s ? void 0 : tt(r), a);
}
var ro = (e) => String(e).replace(/\/+$/, ""), io = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/gateway.ts
ao = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), oo = /* @__PURE__ */ new WeakMap(), so = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakSet(), lo = class {
	constructor(e = "", t = 200, n) {
		v(this, T), f(this, oo, void 0), f(this, so, void 0), f(this, co, void 0), h(oo, this, ro(e)), h(so, this, t), h(co, this, n);
	}
	async counts(e, t = g) {
		let n = ct(e, t), r = [];
		for (let e of this.groups(n)) r.push(await p(T, this, uo).call(this, `videos/likes?${tn(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(st(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ao(r)
		};
	}
	async history(e, t = {}) {
		ct([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(T, this, uo).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return ct([e], g), p(T, this, uo).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return p(T, this, uo).call(this, "videos/trending", {
			...e,
			of: "both"
		}, m(co, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await p(T, this, uo).call(this, `totals?${tn(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ao(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(T, this, es).call(this, `${t}/stream?${tn(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return p(T, this, es).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return dt(e, m(so, this));
	}
};
async function uo(e, t, n) {
	let r = {
		...i(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(to)
	}, a = await fetch(p(T, this, es).call(this, e, t), r);
	if (a.ok) return a.json();
	let o = await a.json().catch(() => ({}));
	throw Error(`like counter: ${o.detail ?? `the gateway answered ${a.status}`}`, { cause: a });
}
function es(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${m(oo, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ts = 1e3, ns = /* @__PURE__ */ new WeakMap(), rs = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), is = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakSet(), as = class {
	constructor(e) {
		v(this, O), f(this, ns, void 0), f(this, rs, /* @__PURE__ */ new Set()), f(this, E, new ei({
			wanted: () => m(rs, this).size > 0,
			begin: () => p(O, this, os).call(this),
			end: () => p(O, this, ss).call(this),
			url: () => m(ns, this).url,
			events: {
				feed_state: ({ stale: e }) => p(O, this, ls).call(this, e),
				trending: (e) => p(O, this, us).call(this, e)
			},
			silent: () => p(O, this, ls).call(this, !0),
			poll: () => void p(O, this, cs).call(this)
		})), f(this, is, new it()), f(this, D, void 0), h(ns, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(D, this) && t(m(D, this)), m(rs, this).add(t), m(E, this).update(), () => {
			m(rs, this).delete(t), m(E, this).update();
		};
	}
};
function os() {
	m(E, this).opened || m(E, this).pollLater(m(E, this).open() ? ts : 0);
}
function ss() {
	m(rs, this).size === 0 && h(D, this, void 0);
}
async function cs() {
	if (m(E, this).works && m(D, this) || m(is, this).waits) return;
	let e = m(D, this);
	try {
		let t = await m(ns, this).request();
		m(is, this).worked(), m(E, this).opened && (!m(E, this).works || m(D, this) === e) && p(O, this, us).call(this, t);
	} catch (e) {
		m(is, this).failed(e), m(E, this).works || p(O, this, ls).call(this, !0);
	}
}
function ls(e) {
	m(D, this) && p(O, this, us).call(this, {
		...m(D, this),
		stale: e
	});
}
function us({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(D, this))) {
		h(D, this, r);
		for (let e of [...m(rs, this)]) e(r);
	}
}
// client/src/windows.ts
var ds = {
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
}, ec = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), tc = /* @__PURE__ */ new WeakMap(), nc = /* @__PURE__ */ new WeakMap(), rc = class extends ta {
	constructor(...e) {
		super(...e), f(this, tc, -1e400), f(this, nc, void 0);
	}
	fresh(e, t) {
		!e && t && h(tc, this, Math.max(m(tc, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(tc, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(nc, this) ?? h(nc, this, setTimeout(() => {
			h(nc, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(nc, this)), h(nc, this, void 0);
	}
}, 
// client/src/index.ts
ic = (e) => console.error(e), ac = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), oc = /* @__PURE__ */ new WeakMap(), sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakSet(), dc = class extends lo {
	constructor(...e) {
		super(...e), v(this, uc), f(this, oc, new rc({
			counts: (e, t) => p(uc, this, el).call(this, e, t),
			cachedFor: 0,
			events: ds,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, sc, new ta({
			counts: (e, t, n) => p(uc, this, tl).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...ds,
				totals: ac
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(cc, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, cc, !0), f(this, lc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ic) {
		return m(oc, this).follow(e, t, n);
	}
	followTotals(e, t, n = ic, { live: r = !0 } = {}) {
		return m(sc, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(sc, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(oc, this), m(sc, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = m(lc, this).get(n) ?? new as({
			request: () => this.trending(e),
			url: n
		});
		return m(lc, this).set(n, r), r.follow(t);
	}
};
async function el(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ec)
	};
}
async function tl(e, t, n) {
	try {
		if (m(cc, this)) return ac(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(uc, this, el).call(this, e, t);
	return h(cc, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, rl = t[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function il(e) {
	let t = ro(e), n = rl.get(t) ?? new dc(t);
	return rl.set(t, n), n;
}
// client/src/like-counter-element.ts
var al, ol = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", sl = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), ul = /* @__PURE__ */ new WeakMap(), dl = /* @__PURE__ */ new WeakMap(), eu = /* @__PURE__ */ new WeakSet(), n = class extends of {
	constructor(...e) {
		super(...e), v(this, eu), f(this, sl, void 0), f(this, cl, {}), f(this, ll, {}), f(this, ul, void 0), f(this, dl, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(dl, this, e), d(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		d(this, "gateway", e);
	}
	connectedCallback() {
		ee(this, ["video", "gateway"]), this.shadowRoot || a(this, ol, l(), c("span", "count"), document.createElement("i")), p(eu, this, nu).call(this);
	}
	disconnectedCallback() {
		m(sl, this)?.call(this), h(sl, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(ul, this, re(n)), m(sl, this) && (e === "video" || e === "gateway" || e === "live" ? p(eu, this, nu).call(this) : n !== t && p(eu, this, ru).call(this, m(ll, this)));
	}
};
function nu() {
	m(sl, this)?.call(this);
	let e = u(this, m(dl, this)), t = il(this.gateway ?? al.gatewayOf(this)), n = m(cl, this);
	h(cl, this, {
		id: e,
		counter: t
	}), n.id !== void 0 && e !== n.id && h(ul, this, void 0), p(eu, this, ru).call(this, e === n.id && t === n.counter ? m(ll, this) : {});
	let r = t.followTotals(e === void 0 ? [] : [e], (e) => p(eu, this, ru).call(this, e), (e) => {
		p(eu, this, ru).call(this, {
			...m(ll, this),
			stale: (m(ll, this).total ?? m(ul, this)) !== void 0,
			error: e
		}), le(this, e);
	}, { live: !ne(this, "live") }), i = e === void 0 ? void 0 : ce(this, () => t.prefer(e));
	h(sl, this, () => {
		r(), i?.();
	});
}
function ru(e) {
	let { total: t = m(ul, this), stale: n, error: r } = h(ll, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = ae(this, t), a.textContent = t === void 0 ? "" : ` ${p(eu, this, iu).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), d(this, "error", r?.message);
}
function iu(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ie(this)).select(e)}`) ?? t;
}
al = n, y(n, "observedAttributes", [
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
var au = 1e4, ou = 4, su = /* @__PURE__ */ new WeakMap(), cu = /* @__PURE__ */ new WeakMap(), lu = /* @__PURE__ */ new WeakMap(), uu = /* @__PURE__ */ new WeakMap(), du = /* @__PURE__ */ new WeakSet(), ed = class {
	constructor(e) {
		v(this, du), y(this, "region", c("div", "status")), f(this, su, c("span", "message")), f(this, cu, void 0), f(this, lu, void 0), f(this, uu, 0), h(cu, this, e), this.region.setAttribute("role", "status"), this.region.append(m(su, this));
	}
	say(e) {
		if (clearTimeout(m(lu, this)), m(uu, this) && cancelAnimationFrame(m(uu, this)), m(su, this).textContent = "", !e) return m(su, this).removeAttribute("popover");
		h(lu, this, setTimeout(() => this.say(""), au)), "showPopover" in m(su, this) && getComputedStyle(m(su, this)).position === "fixed" && p(du, this, td).call(this), m(su, this).textContent = e;
	}
};
function td() {
	let e = m(su, this);
	if (h(uu, this, requestAnimationFrame(() => p(du, this, td).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(cu, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - ou);
	e.style.setProperty("--x", `${Math.max(ou, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var nd = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", rd = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like."
}, id = /* @__PURE__ */ new Set(), ad, od = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakMap(), dd = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), ef = /* @__PURE__ */ new WeakMap(), tf = /* @__PURE__ */ new WeakMap(), nf = /* @__PURE__ */ new WeakMap(), rf = /* @__PURE__ */ new WeakMap(), af = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakSet(), r = class extends of {
	constructor(...e) {
		super(...e), v(this, j), f(this, od, void 0), f(this, sd, void 0), f(this, k, void 0), f(this, cd, {}), f(this, ld, {}), f(this, ud, !1), f(this, dd, {}), f(this, A, {}), f(this, ef, !1), f(this, tf, !1), f(this, nf, void 0), f(this, rf, void 0), f(this, af, void 0);
	}
	static get viewer() {
		return ad;
	}
	static set viewer(e) {
		ad = e;
		for (let e of id) p(j, e, uf).call(e);
	}
	get viewer() {
		return m(od, this) ?? ad;
	}
	set viewer(e) {
		e !== m(od, this) && (h(od, this, e), p(j, this, uf).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(sd, this, e), d(this, "video", e);
	}
	get disabled() {
		return this.hasAttribute("disabled");
	}
	set disabled(e) {
		this.toggleAttribute("disabled", !!e);
	}
	get validity() {
		return document.createElement("button").validity;
	}
	checkValidity() {
		return !0;
	}
	reportValidity() {
		return !0;
	}
	setCustomValidity(e) {}
	connectedCallback() {
		ee(this, [
			"video",
			"viewer",
			"disabled"
		]), m(k, this) ?? h(k, this, p(j, this, cf).call(this)), id.add(this), p(j, this, df).call(this);
	}
	disconnectedCallback() {
		id.delete(this), p(j, this, uf).call(this);
	}
	formDisabledCallback() {
		m(k, this) && (m(k, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		m(ef, this) || (e === "disabled" && !te(n) && (this.disabled = !1), e === "pressed" && (m(ld, this).liked = h(ud, this, te(n))), e === "total" && (m(ld, this).total = re(n)), p(j, this, uf).call(this));
	}
	focus(e) {
		m(k, this)?.button.focus(e);
	}
};
function sf() {
	return u(this, m(sd, this));
}
function cf() {
	let e = c("button", "button"), t = {
		button: e,
		heart: l(),
		label: c("span", "label"),
		count: c("span", "count"),
		message: new ed(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => p(j, this, np).call(this, e), a(this, nd, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || p(j, this, np).call(this, t);
	}), t;
}
function lf() {
	let { button: e, label: t } = m(k, this);
	t.textContent = this.getAttribute("label") || "Like", d(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function uf() {
	m(tf, this) || (h(tf, this, !0), queueMicrotask(() => {
		h(tf, this, !1), p(j, this, df).call(this);
	}));
}
function df() {
	let e = m(rf, this);
	if (m(af, this)?.call(this), h(rf, this, h(af, this, void 0)), !id.has(this)) return e && h(dd, this, {
		liked: m(A, this).liked,
		total: m(A, this).total
	}), e?.();
	let [t, n, r, i] = [
		sf.call(p(j, this)),
		this.viewer,
		m(cd, this),
		ep.call(p(j, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(ld, this) : {
		...m(dd, this),
		...m(ld, this)
	};
	m(ld, this).total !== void 0 && (o.liked ??= m(ud, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(A, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p(j, this, ip).call(this, ""), h(cd, this, {
		id: t,
		viewer: n
	}), h(dd, this, o), h(ld, this, {}), p(j, this, lf).call(this), this.formDisabledCallback(), p(j, this, tp).call(this, s ? m(A, this) : o), t !== void 0 && n && (h(rf, this, n.follow(t, (e) => p(j, this, tp).call(this, e), {
		count: i,
		live: !ne(this, "live"),
		initial: o
	})), i && h(af, this, ce(this, () => n.counter.prefer(t)))), e?.();
}
function ep() {
	return !ne(this, "count");
}
function tp(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = m(k, this), u = m(A, this);
	h(A, this, e), d(c, "aria-pressed", !!t), d(l, "fill", t ? "currentColor" : "none"), ee.textContent = ep.call(p(j, this)) ? ae(this, n) : "", h(ef, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) d(this, e, n ? "" : null);
	d(this, "error", s?.message), this.hasAttribute("tabindex") || (this.tabIndex = 0), h(ef, this, !1);
	let te = !t != !u.liked;
	(te || !a != !u.delayed) && p(j, this, ip).call(this, a ? p(j, this, rp).call(this, "delayed") : ""), te && u.pending && !i && s && "kind" in s && p(j, this, ip).call(this, p(j, this, rp).call(this, s.kind)), s && s.message !== u.error?.message && le(this, s);
}
function np(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), m(tf, this) && p(j, this, df).call(this);
	let { id: t, viewer: n } = m(cd, this);
	if (p(j, this, ip).call(this, m(A, this).delayed ? p(j, this, rp).call(this, "delayed") : ""), t === void 0 || !n) return p(j, this, tp).call(this, {
		...m(A, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(nf, this)?.id !== t || m(nf, this).ended) && h(nf, this, {
		id: t,
		before: m(A, this).liked
	});
	let r = m(nf, this);
	h(dd, this, {}), n.toggle(t).then((e) => {
		let n = !r.ended && e !== r.before;
		r.ended = !0, n && this.dispatchEvent(new CustomEvent("likechange", {
			bubbles: !0,
			composed: !0,
			detail: {
				video: String(t),
				liked: e
			}
		}));
	}, (e) => {
		let { kind: n = "failed", remedy: i } = e;
		r.ended = !0, t === sf.call(p(j, this)) && (n !== "signed-out" || this.dispatchEvent(new Event("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && tu("warn", i), n === "failed" && m(A, this).signedOut && le(this, e), p(j, this, ip).call(this, p(j, this, rp).call(this, n)));
	});
}
function rp(e) {
	return this.getAttribute(`${e}-text`) ?? rd[e];
}
function ip(e) {
	m(k, this).message.say(e);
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
	"error",
	"disabled",
	"tabindex"
]), y(r, "formAssociated", !0);
var ap = 6e4, op = 5e3, sp = {
	first: 500,
	last: 3e4
}, cp = 6e4, lp = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), up = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), dp = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), em = /* @__PURE__ */ new WeakMap(), tm = /* @__PURE__ */ new WeakMap(), nm = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), rm = /* @__PURE__ */ new WeakMap(), im = /* @__PURE__ */ new WeakMap(), am = /* @__PURE__ */ new WeakMap(), om = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakSet(), sm = class e {
	constructor(e) {
		v(this, B), f(this, lp, void 0), f(this, M, void 0), f(this, N, void 0), f(this, P, 0), f(this, F, "idle"), f(this, up, void 0), f(this, I, void 0), f(this, dp, void 0), f(this, L, []), f(this, em, 0), f(this, tm, 0), f(this, nm, !1), f(this, R, 0), f(this, z, 0), f(this, rm, 0), f(this, im, []), f(this, am, void 0), f(this, om, void 0), h(lp, this, e);
	}
	get liked() {
		return m(F, this) === "await" ? m(up, this).liked : m(F, this) === "write" ? m(N, this).liked : m(M, this);
	}
	get pending() {
		return m(F, this) !== "idle";
	}
	get unsent() {
		return m(F, this) === "write" && m(N, this).until ? m(N, this) : void 0;
	}
	get trace() {
		return {
			at: m(P, this),
			liked: this.liked,
			receipts: m(L, this),
			unanswered: m(F, this) === "write" || m(F, this) === "await"
		};
	}
	get delayed() {
		return m(F, this) === "write" && m(nm, this);
	}
	get clickError() {
		return m(am, this);
	}
	get readError() {
		return m(om, this);
	}
	get due() {
		return m(I, this) ? 1e400 : m(F, this) === "await" ? Math.max(m(R, this), m(up, this).until) : m(F, this) === "write" ? m(em, this) : m(R, this);
	}
	busy(e) {
		return this.pending || m(im, this).some(({ until: t }) => e < t + op);
	}
	assume(e) {
		m(M, this) ?? h(M, this, e);
	}
	press(e, t, n) {
		p(B, this, lm).call(this, {
			liked: e,
			at: Math.max(t, m(P, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t) {
		p(B, this, cm).call(this, e.at) && (p(B, this, dm).call(this, {
			...e,
			until: t + ap
		}), p(B, this, lm).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && m(F, this) !== "write" && p(B, this, cm).call(this, e)) {
			if (h(P, this, e), h(N, this, void 0), h(am, this, void 0), h(L, this, [.../* @__PURE__ */ new Set([...m(L, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				h(F, this, "await"), h(up, this, {
					liked: t,
					at: e,
					until: n + op
				}), p(B, this, dm).call(this, {
					liked: t,
					at: e,
					until: n + ap
				});
			} else h(M, this, t), h(F, this, m(L, this).length > 0 ? "verify" : "idle");
		}
	}
	restored(t) {
		if (m(F, this) === "write" && !t) return this;
		let n = new e(m(lp, this));
		return h(M, n, this.liked), h(L, n, m(L, this)), this.pending && h(F, n, "verify"), n;
	}
	hurry() {
		h(em, this, m(tm, this));
	}
	letGo() {
		m(N, this) && h(N, this, {
			liked: m(N, this).liked,
			at: m(N, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(dp, this, void 0), h(R, this, 0), t && m(L, this).push(t), n && p(B, this, dm).call(this, n), e && (m(I, this) && m(I, this).click.liked !== e.liked && (m(I, this).crossed = !0), e.at > m(P, this) || e.at === m(P, this) && (e.liked || !m(N, this)?.liked) ? (h(P, this, e.at), h(N, this, e), h(M, this, e.liked), h(am, this, void 0), h(z, this, 0), m(I, this) || h(F, this, "idle")) : m(N, this) && m(N, this).liked !== e.liked && p(B, this, th).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return m(F, this) === "write" ? (h(z, this, (t = m(z, this), ++t)), h(I, this, {
			click: m(N, this),
			covers: m(L, this).length,
			crossed: !1
		}), { write: m(N, this) }) : (h(R, this, 1e400), h(dp, this, { after: m(L, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = m(I, this), a = n.liked === m(N, this).liked;
		if (h(I, this, void 0), h(R, this, h(rm, this, 0)), h(nm, this, typeof e != "string"), typeof e == "string") return m(L, this).splice(0, r, e), h(M, this, n.liked), a && !i && h(F, this, "verify"), {
			click: a ? m(N, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (m(N, this).until ?? 0), c = a && !s && (o > cp || m(z, this) >= 5);
		return (s || o <= cp) && (h(tm, this, t + o), h(em, this, t + (c ? o : p(B, this, nh).call(this, m(z, this), o)))), c && (h(nm, this, !1), h(F, this, "idle"), h(N, this, void 0), h(am, this, e)), o < 1e400 ? { lost: p(B, this, dm).call(this, {
			...n,
			until: t + ap
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(dp, this) && (h(dp, this, void 0), h(om, this, t instanceof w ? t : void 0), t instanceof w ? p(B, this, eh).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(M, this) ?? h(M, this, t.liked), p(B, this, eh).call(this, 0, r)) : (h(rm, this, 0), m(L, this).shift(), t.abandoned && m(L, this).length === 0 && t.liked !== m(M, this) && h(am, this, new w("failed", "the click could not be confirmed")), m(L, this).length === 0 ? p(B, this, um).call(this, t.liked, n, r) : h(R, this, 0)), !0);
	}
};
function cm(e) {
	return e > m(P, this) || e === m(P, this) && m(F, this) === "await";
}
function lm(e) {
	h(P, this, e.at), h(N, this, e), h(z, this, 0), this.hurry(), p(B, this, th).call(this);
}
function um(e, t, n) {
	let r = m(N, this)?.liked === !e;
	h(M, this, e);
	let i = m(im, this).some((n) => n.liked === e && n.at <= m(P, this) && t < n.until + 6e4);
	if (r && i && (m(z, this) < 5 || n < (m(N, this).until ?? 0))) return h(em, this, Math.max(m(em, this), n + p(B, this, nh).call(this, m(z, this), 0))), p(B, this, th).call(this);
	r && !e && this.pending && h(am, this, new w("refused", "the like was not counted; the viewer may be at a limit")), r || h(z, this, 0), m(im, this).some((n) => n.liked !== e && t < n.until) && h(R, this, n + op), h(F, this, "idle");
}
function dm(e) {
	return h(im, this, [...m(im, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function eh(e, t) {
	var n;
	(h(rm, this, (n = m(rm, this), ++n)) >= 5 || e === void 0) && h(F, this, "idle"), e !== void 0 && h(R, this, t + p(B, this, nh).call(this, m(rm, this), Math.min(e, cp)));
}
function th() {
	h(F, this, "write"), h(dp, this, h(am, this, void 0));
}
function nh(e, t) {
	return Math.max(t, Math.min(sp.first * 2 ** (e - 1), sp.last)) * (1 + m(lp, this).call(this) / 2);
}
// client/src/count.ts
var rh = 1e4, ih = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), ah = /* @__PURE__ */ new WeakMap(), oh = /* @__PURE__ */ new WeakMap(), sh = /* @__PURE__ */ new WeakSet(), ch = class {
	constructor() {
		v(this, sh), f(this, ih, void 0), f(this, V, void 0), f(this, H, void 0), f(this, ah, !1), f(this, oh, void 0);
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
		m(V, this) ?? h(V, this, p(sh, this, lh).call(this, e) ?? m(oh, this)?.others), h(H, this, 1e400);
	}
	mark(e) {
		m(oh, this) ?? h(oh, this, { others: m(V, this) ?? p(sh, this, lh).call(this, e) });
	}
	checked(e) {
		e && m(oh, this) && this.hold(void 0), h(oh, this, void 0);
	}
	resume({ others: e, until: t }) {
		m(V, this) ?? h(V, this, m(oh, this)?.others), h(H, this, Math.max(m(H, this) ?? 0, t)), e !== void 0 && (h(V, this, Math.max(m(V, this) ?? e, e)), h(ah, this, !0));
	}
	release() {
		h(V, this, h(H, this, void 0)), h(ah, this, !1);
	}
	update(e, t, n) {
		h(ih, this, e), m(H, this) !== void 0 && h(H, this, t ? 1e400 : Math.min(m(H, this), n + rh)), m(V, this) !== void 0 && e !== void 0 && (h(V, this, Math.max(m(V, this), e - 1)), m(ah, this) || h(V, this, Math.min(m(V, this), e)));
	}
	agrees(e) {
		return m(V, this) !== void 0 && e !== void 0 && this.shown(e) === m(ih, this);
	}
	shown(e) {
		if (m(ih, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(V, this) === void 0 || e === void 0 ? m(ih, this) : m(V, this) + t);
	}
};
function lh(e) {
	return m(ih, this) === void 0 || e === void 0 ? void 0 : m(ih, this) - Number(e);
}
// client/src/kept.ts
var uh = /* @__PURE__ */ new WeakMap(), dh = class {
	constructor(e, t) {
		f(this, uh, void 0), h(uh, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return eg((t) => JSON.parse(t.getItem(m(uh, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(uh, this) + e;
		return !!eg((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, JSON.stringify(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (eg((e) => Array.from({ length: e.length }, (t, n) => e.key(n) ?? "")) ?? []).filter((e) => e.startsWith(m(uh, this))).map((e) => e.slice(m(uh, this).length));
	}
}, eg = (e) => i(() => _ && e(localStorage)), tg = 36e5, ng = /* @__PURE__ */ new WeakMap(), rg = class {
	constructor(e, t) {
		f(this, ng, void 0), h(ng, this, new dh(e, "count")), this.prune(t - tg);
	}
	ids() {
		return m(ng, this).names();
	}
	get(e) {
		return m(ng, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? m(ng, this).set(e, n) : a && m(ng, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		m(ng, this).sift(({ until: t }) => e < t);
	}
}, ig = 1e4, ag = /* @__PURE__ */ new WeakMap(), og = /* @__PURE__ */ new WeakSet(), sg = class {
	constructor(e) {
		v(this, og), f(this, ag, void 0), h(ag, this, new dh(e, "click"));
	}
	put(e) {
		return p(og, this, cg).call(this, e) || m(ag, this).set(lg(e), e);
	}
	remove(e) {
		p(og, this, cg).call(this, e) || m(ag, this).set(lg(e));
	}
	all(e) {
		return m(ag, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + ig));
	}
};
function cg(e) {
	return (m(ag, this).get(lg(e))?.click?.at ?? 0) > e.click.at;
}
var lg = ({ who: e, id: t }) => JSON.stringify([e, t]);
// client/src/token.ts
function ug(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var dg = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function e_(e) {
	let t = ug(e);
	if (!t) throw new w("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? JSON.stringify(Object.entries(t).filter(([e]) => !dg.has(e))));
}
var t_ = 864e5, 
// client/src/guest.ts
n_ = "\0guest", r_ = 864e5, i_ = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), a_ = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakSet(), o_ = class {
	constructor(e) {
		v(this, W), f(this, i_, void 0), f(this, U, void 0), f(this, a_, void 0), h(i_, this, e), h(U, this, new dh(e.gateway, "guest"));
	}
	get exists() {
		return !!(u_.call(p(W, this)) ?? p(W, this, d_).call(this));
	}
	get possible() {
		return this.exists || m(U, this).set("probe", "0".repeat(64)) && m(U, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(W, this, d_).call(this);
		try {
			if (r) return await p(W, this, l_).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(u_.call(p(W, this)) ?? n)) throw e;
		}
		if (!u_.call(p(W, this)) && !m(U, this).set("secret", e1())) throw new w("failed", "the browser's storage is full");
		(n || !m(a_, this)) && h(a_, this, p(W, this, c_).call(this, n).finally(() => h(a_, this, void 0)));
		let { token: i, receipt: a } = await m(a_, this);
		return n && a ? { receipt: a } : p(W, this, l_).call(this, "pass", i, e, t);
	}
	async renew() {
		let e = p(W, this, d_).call(this);
		e && Date.now() >= e.since + r_ && await p(W, this, c_).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(U, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(W, this, s_).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function s_(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = p(W, this, d_).call(this, e) ?? g(new w("failed", "another tab has moved the guest", 0));
		return p(W, this, l_).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(p(W, this, d_).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : g(e));
		if (a.length === 0 && s) throw new w("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e } of a) await t(e) ? await n("DELETE", io(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), m(U, this).set(e), e === "pass" && m(U, this).set("secret"));
}
async function c_(e, t) {
	let [n, r] = [u_.call(p(W, this)), p(W, this, d_).call(this)], i = await m(i_, this).send("POST", "/guests", t, n ? {
		secret: n,
		like: e
	} : void 0), [a, o] = [p(W, this, d_).call(this), e_(i.token)];
	if (a && a.token !== r?.token && !i.receipt) return { token: a.token };
	let s = a && e_(a.token) === o;
	return (!a || s || m(U, this).set(`former ${e_(a.token)}`, a)) && (m(U, this).set("pass", {
		...s && a,
		...i,
		since: Date.now()
	}), m(U, this).set(`former ${o}`)), i;
}
async function l_(e, t, n, r) {
	let i = await m(i_, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(W, this, d_).call(this, e), i];
	return o && a && e_(a.token) === e_(t) && m(U, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function u_() {
	return m(U, this).get("secret");
}
function d_(e = "pass") {
	return m(U, this).get(e);
}
var e1 = () => Array.from(crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16)), (e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
t1 = 36e5, n1 = /* @__PURE__ */ new WeakMap(), r1 = /* @__PURE__ */ new WeakMap(), i1 = class {
	constructor(e) {
		y(this, "receipt", void 0), f(this, n1, void 0), f(this, r1, /* @__PURE__ */ new Map()), h(n1, this, e);
	}
	forget() {
		this.receipt = void 0, m(r1, this).clear();
	}
	abandoned(e, t) {
		return t - (m(r1, this).get(e) ?? t) >= t1;
	}
	async write(e, t) {
		let { receipt: n } = await m(n1, this).request(e, t ? io(t) : "", e === "PUT" ? t : void 0);
		if (typeof n != "string") throw new w("failed", "the answer of the API has no receipt");
		return this.keep(n);
	}
	keep(e) {
		return m(r1, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(tn(e), t);
		if (!Array.isArray(n)) throw new w("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return m(n1, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(n1, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(r1, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(r1, this).get(t) ?? -1e400) < t1) throw new w("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
a1 = /* @__PURE__ */ new WeakMap(), o1 = /* @__PURE__ */ new WeakMap(), s1 = /* @__PURE__ */ new WeakMap(), c1 = /* @__PURE__ */ new WeakMap(), l1 = /* @__PURE__ */ new WeakSet(), u1 = class {
	constructor(e = "", t) {
		v(this, l1), y(this, "gateway", void 0), f(this, a1, void 0), f(this, o1, void 0), f(this, s1, void 0), f(this, c1, void 0), this.gateway = ro(e), h(a1, this, t);
	}
	prepare() {
		m(a1, this) === void 0 && p(l1, this, d1).call(this).catch(() => void 0);
	}
	expire() {
		h(s1, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(l1, this, d1).call(this).catch((e) => m(c1, this) ?? g(e))).guests;
		m(o1, this) ?? h(o1, this, no(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(o1, this).catch(() => p(l1, this, d1).call(this));
		return !!(m(c1, this) ?? h(c1, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return no(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(a1, this) ?? (m(c1, this) ?? await p(l1, this, d1).call(this)).api;
		return no(ro(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (m(a1, this) !== void 0) throw e;
			this.expire();
			let t = p(l1, this, d1).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new w("failed", "the API has moved", 0) : e;
		});
	}
};
function d1() {
	return m(s1, this) ?? h(s1, this, no(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(c1, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var e0 = 1e4, t0 = /* @__PURE__ */ new WeakMap(), n0 = /* @__PURE__ */ new WeakMap(), r0 = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), i0 = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), a0 = /* @__PURE__ */ new WeakMap(), o0 = /* @__PURE__ */ new WeakMap(), s0 = /* @__PURE__ */ new WeakMap(), c0 = /* @__PURE__ */ new WeakMap(), l0 = /* @__PURE__ */ new WeakSet(), u0 = class {
	constructor(e, t, n) {
		v(this, l0), y(this, "gateway", void 0), y(this, "who", void 0), f(this, t0, void 0), f(this, n0, void 0), f(this, r0, void 0), f(this, G, void 0), f(this, i0, void 0), f(this, K, void 0), f(this, a0, void 0), f(this, o0, !1), f(this, s0, !0), f(this, c0, 0), h(i0, this, new u1(e.gateway, e.api)), this.gateway = m(i0, this).gateway, h(t0, this, e), h(n0, this, t), h(r0, this, n), h(G, this, new o_(m(i0, this)));
	}
	async insist() {
		if (h(s0, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(i0, this).expire(), h(K, this, void 0), clearTimeout(m(a0, this));
	}
	reset() {
		this.expire(), p(l0, this, tv).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(K, this) ?? h(K, this, p(l0, this, ev).call(this, p(l0, this, d0).call(this))), t = await e.catch((e) => new w("failed", `no token: ${String(e)}`, 0));
			if (e === m(K, this) || m(K, this) === void 0 && t instanceof w) {
				if (t instanceof w) throw this.expire(), t;
				return p(l0, this, tv).call(this, m(t0, this).name ?? (t === "\0guest" ? "\0guest" : t ? e_(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(c0, this), i = () => {
			if (this.who === null || r !== m(c0, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(K, this), this.who === n_];
			if (i(), s && !m(G, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(r0, this).call(this) && m(i0, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(t0, this).name ?? "me")}`, l = await (s ? m(G, this).request(e, t, n) : m(i0, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof w)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(K, this) && (h(o0, this, !0), this.expire());
		}
	}
	async adoptGuest(e) {
		let t = this.who === n_;
		t && await m(G, this).renew().catch(() => void 0), await m(G, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new w("failed", "the viewer has changed");
		let e = new w("signed-out", "nobody is signed in");
		return m(t0, this).token || (e.remedy = `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${m(G, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage"}`), e;
	}
};
async function d0() {
	let e = m(o0, this);
	h(o0, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, to, "the function did not answer in time");
		(async () => m(t0, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || m(t0, this).name !== void 0 || !m(G, this).possible) return t;
	let { exists: n } = m(G, this);
	return await m(i0, this).guests(m(s0, this) && !n).catch((e) => n || e.status !== 404 && g(e)) ? n_ : t;
}
function ev(e) {
	let t = () => {
		if (_?.hidden || !m(r0, this).call(this)) return this.expire();
		let t = p(l0, this, d0).call(this);
		t.then(() => {
			e === m(K, this) && (h(K, this, p(l0, this, ev).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(e0));
	}, n = (n) => {
		_ && e === m(K, this) && h(a0, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = ug(e) ?? {};
		if (typeof n != "number") return t_;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(t_, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function tv(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(c0, this, (t = m(c0, this), ++t)), this.who = e, m(n0, this).call(this, n);
}
// client/src/video.ts
var nv = 36e5, rv = (e) => ({
	id: e,
	choice: new sm(Math.random),
	count: new ch(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), iv = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, av = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function ov(e, t, n) {
	let { choice: r, count: i } = e;
	av(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function sv(e, t, n) {
	e.count.release(), e.since = n, cv(e, t, void 0, n);
}
function cv(e, t, n, r) {
	let { held: i } = e.count, { trace: a } = e.choice, o = n && i ? {
		who: n,
		...i,
		...a
	} : void 0;
	e.kept !== JSON.stringify(o) && (e.kept = JSON.stringify(o), t.set(e.id, a.at, o && {
		...o,
		until: Math.min(o.until, r + 36e5)
	}, r));
}
function lv({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
// client/src/viewer.ts
var uv = 20, dv = 200, ey = 5e3, ty = 6e5, q = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), ny = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), ry = /* @__PURE__ */ new WeakMap(), iy = /* @__PURE__ */ new WeakMap(), ay = /* @__PURE__ */ new WeakMap(), oy = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), sy = class {
	constructor(e = {}) {
		v(this, Q), y(this, "counter", void 0), f(this, q, void 0), f(this, J, void 0), f(this, Y, void 0), f(this, ny, void 0), f(this, X, void 0), f(this, Z, /* @__PURE__ */ new Map()), f(this, ry, !1), f(this, iy, void 0), f(this, ay, void 0), f(this, oy, 1e400), h(q, this, new u0(e, (e) => p(Q, this, r2).call(this, e), () => m(Z, this).size > 0)), h(J, this, new i1(m(q, this))), h(Y, this, !!e.token || e.name !== void 0), h(ny, this, new sg(m(q, this).gateway)), h(X, this, new rg(m(q, this).gateway, Date.now())), this.counter = e.counter ?? il(m(q, this).gateway), m(ny, this).all(Date.now()).length !== 0 && queueMicrotask(() => {
			m(Y, this) && p(Q, this, i2).call(this, void 0), p(Q, this, n2).call(this);
		});
	}
	like(e) {
		return p(Q, this, ly).call(this, e, !0);
	}
	unlike(e) {
		return p(Q, this, ly).call(this, e, !1);
	}
	toggle(e) {
		return p(Q, this, ly).call(this, e, !m(Z, this).get(String(e))?.choice.liked, Date.now() + nv);
	}
	async check(e) {
		let t = [];
		for (let n of dt(ct(e, g), dv)) t.push(...(await m(J, this).check(n, cy.call(p(Q, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(J, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, cy.call(p(Q, this)));
	}
	async erase() {
		let { who: e } = m(q, this);
		for (let e of m(Z, this).values()) e.choice.letGo(), p(Q, this, $).call(this, e);
		if (await Promise.all([...m(Z, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== m(q, this).who) throw m(q, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(J, this).write("DELETE")
		};
		m(X, this).prune(Date.now());
		for (let e of m(X, this).ids()) p(Q, this, uy).call(this, e);
		p(Q, this, o2).call(this, void 0, t), p(Q, this, s2).call(this, void 0, t);
	}
	reset() {
		m(q, this).reset(), p(Q, this, n2).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {} } = {}) {
		let [a] = ct([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (a === void 0) return () => void 0;
		let [o, s] = [p(Q, this, uy).call(this, a), {
			changed: t,
			counts: n,
			live: r
		}], c = (e) => {
			Object.assign(o, e), p(Q, this, $).call(this, o);
		};
		o.followers.add(s), m(Y, this) && m(q, this).who === null || o.choice.assume(i.liked), i.total !== void 0 && (o.likes ??= {
			total: i.total,
			stale: !1
		});
		let l = (this.counter.followTotals ?? this.counter.follow).call(this.counter, n ? a : [], (e) => c({
			likes: e,
			countError: void 0
		}), (e) => c({ countError: e }), { live: r });
		return p(Q, this, $).call(this, o), () => {
			l(), o.followers.delete(s), p(Q, this, c2).call(this, Date.now() + uv);
		};
	}
};
function cy() {
	return m(J, this).receipt ?? m(X, this).receipt(Date.now());
}
async function ly(e, t, n) {
	let r = ct([e], g)[0];
	m(q, this).who === null && await m(q, this).insist();
	let { choice: i, count: a, waiters: o } = p(Q, this, uy).call(this, r);
	a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(Q, this, u2).call(this);
	let c = await s;
	return c instanceof w ? g(c) : c;
}
function uy(e) {
	_ && !m(ry, this) && p(Q, this, e2).call(this, _);
	let t = m(Z, this).get(e);
	return t || (t = rv(e), m(Z, this).set(e, t), p(Q, this, dy).call(this, t)), t;
}
function dy(e) {
	let { who: t } = m(q, this), n = t === void 0 && !m(Y, this) && m(X, this).get(e.id)?.who === "\0guest";
	{
		let r = m(X, this), i = n ? n_ : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
}
function e2(e) {
	h(ry, this, !0);
	let t = () => i(() => {
		h(iy, this, new BroadcastChannel(`like-button ${m(q, this).gateway}`)), m(iy, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(q, this).who) return n && p(Q, this, s2).call(this, t, n);
			n || p(Q, this, n2).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(Z, this).values()) t.mark(e.liked);
		if (!e.hidden) {
			m(q, this).expire();
			for (let e of m(Z, this).values()) e.choice.hurry(), p(Q, this, dy).call(this, e);
			p(Q, this, s2).call(this, void 0, {});
		}
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		m(iy, this)?.close(), h(iy, this, void 0), p(Q, this, l2).call(this);
		for (let e of m(Z, this).values()) lv(e, m(X, this), Date.now());
		for (let { unsent: e } of m(Z, this).values()) e && !e.who && m(ny, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(iy, this) || t(), n(), p(Q, this, t2).call(this));
	});
}
function t2() {
	for (let e of m(Z, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(Q, this, dy).call(this, e), p(Q, this, $).call(this, e);
	let { who: e } = m(q, this);
	e && p(Q, this, i2).call(this, e), m(q, this).identify().then(() => m(Y, this) && m(q, this).who && p(Q, this, i2).call(this, void 0), () => void 0);
}
function n2() {
	m(q, this).expire(), m(q, this).identify().catch(() => void 0);
}
function r2(e) {
	let { who: t } = m(q, this);
	if (t !== void 0 && p(Q, this, o2).call(this), e) {
		m(J, this).forget();
		for (let e of m(Z, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(q, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new sm(Math.random), !m(Y, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new ch(), av(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(Z, this).values()) p(Q, this, dy).call(this, e), p(Q, this, $).call(this, e);
	t && (m(Y, this) && p(Q, this, i2).call(this, void 0), p(Q, this, i2).call(this, t), p(Q, this, a2).call(this, t));
}
function i2(e) {
	let t = Date.now();
	for (let n of m(ny, this).all(t).filter(({ who: t }) => t === e)) {
		let e = p(Q, this, uy).call(this, n.id);
		n.who !== m(q, this).who && m(ny, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t), p(Q, this, $).call(this, e);
	}
}
async function a2(e, t = ey) {
	let n = await m(q, this).adoptGuest(async (t) => {
		if (e !== m(q, this).who) throw m(q, this).gone();
		let n = await m(J, this).write("PUT", t).catch((e) => e.status === 404 ? void 0 : g(e));
		if (!n) return !1;
		p(Q, this, o2).call(this, t, { receipt: n }), p(Q, this, s2).call(this, t, { receipt: n });
		let { liked: r } = await m(J, this).check([t], n);
		return r.includes(t) || g(new w("refused", "the viewer may be at a limit", ty));
	}).catch((e) => e);
	e === m(q, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && p(Q, this, i2).call(this, n_) : setTimeout(() => void p(Q, this, a2).call(this, e, Math.min(2 * t, ty)), Math.max(n.retryAfter, t)));
}
function o2(e, t) {
	m(iy, this)?.postMessage({
		who: m(q, this).who,
		id: e,
		news: t
	});
}
function s2(e, t) {
	t.receipt && m(J, this).keep(t.receipt);
	for (let [n, r] of m(Z, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? ov(r, m(X, this), m(q, this).who) : i && r.count.hold(void 0), r.choice.hear(t), p(Q, this, $).call(this, r);
	}
}
function $(e) {
	let [{ choice: t, count: n }, { who: r }, i] = [
		e,
		m(q, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, i), cv(e, m(X, this), r, i), function(e, t, n) {
		let r = e.choice.unsent;
		(r !== e.unsent?.click || r && n !== e.unsent?.who) && (e.unsent && t.remove(e.unsent), e.unsent = r && {
			who: n,
			id: e.id,
			click: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, m(ny, this), m(Y, this) ? r ?? void 0 : n_), p(Q, this, c2).call(this, Math.max(i + uv, Math.min(t.due, iv(e)))), function(e, t) {
		let { choice: n, count: r, likes: i, countError: a, followers: o, presumed: s } = e, { liked: c, pending: l, delayed: ee, clickError: u, readError: d } = n;
		if (!l) for (let t of e.waiters.splice(0)) t(u ?? !!c);
		let te = r.shown(s && !l ? s.liked : c), ne = u ?? (t ? void 0 : d) ?? a, re = {
			liked: c,
			total: te,
			stale: !!i && (i.stale || !!a),
			pending: l,
			delayed: ee,
			signedOut: t,
			error: ne
		};
		for (let e of [...o]) Object.entries(re).every(([t, n]) => e.last?.[t] === n) || (e.last = re, queueMicrotask(() => o.has(e) && e.changed(re)));
	}(e, r === null);
}
function c2(e) {
	e >= m(oy, this) || (p(Q, this, l2).call(this), h(oy, this, e), h(ay, this, setTimeout(() => p(Q, this, u2).call(this), e - Date.now())));
}
function l2() {
	clearTimeout(m(ay, this)), h(oy, this, 1e400);
}
function u2() {
	p(Q, this, l2).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(Z, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			m(Z, this).delete(n);
			continue;
		}
		e >= iv(r) && p(Q, this, d2).call(this, r);
		let o = i.next(e);
		o && "write" in o ? m(J, this).write(o.write.liked ? "PUT" : "DELETE", n).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(Q, this, o2).call(this, n, t), _ && i.delayed && i.unsent && tu("warn", e.message), p(Q, this, $).call(this, r);
		}) : o && t.set(o.after, (t.get(o.after) ?? /* @__PURE__ */ new Map()).set(n, o)), p(Q, this, $).call(this, r);
	}
	for (let [e, n] of t) for (let t of dt([...n.keys()], dv)) p(Q, this, e4).call(this, t, n, e);
}
async function d2(e) {
	let { id: t, choice: n, count: r } = e;
	if (av(e) && r.agrees(n.liked)) return sv(e, m(X, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(J, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === m(J, this).receipt;
	o && s && sv(e, m(X, this), Date.now()), p(Q, this, $).call(this, e);
}
async function e4(e, t, n) {
	let r = Date.now(), i = await m(J, this).check(e, n).catch((e) => e), a = !!n && m(J, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof w ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = m(Z, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), p(Q, this, $).call(this, o), c.held?.others === void 0 && iv(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/button.ts
var t4 = e("like-button", r), 
// client/src/embed-button.ts
n4 = import.meta.url;
t4.viewer ??= new sy({ gateway: new URL(".", n4) });
export { t4 as LikeButtonElement, w as LikeError, sy as Viewer };
