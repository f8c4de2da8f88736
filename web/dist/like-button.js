// client/src/attempt.ts
function c(e) {
	try {
		return e();
	} catch {}
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function gt(e) {
	"@babel/helpers - typeof";
	return gt = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, gt(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function T(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (gt(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (gt(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return gt(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/like-error.ts
var E = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), T(this, "kind", void 0), T(this, "retryAfter", void 0), T(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, i = (e) => e?.kind === "ticket", 
// client/src/log.ts
a = /* @__PURE__ */ new Set();
function o(e, t, ...n) {
	a.has(String(t)) || (a.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var s = globalThis.HTMLElement ?? Object;
function e(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}
function l(e, t, ...n) {
	let r = c(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => te(e)) : te(e);
}
var ee = 30;
function te(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > ee) && o("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function u(e, t) {
	let n = document.createElement(e);
	return n.setAttribute("part", t), n;
}
function ne() {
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
function re(e, t) {
	for (let n of t) {
		let t = Object.getOwnPropertyDescriptor(e, n);
		t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
	}
}
function d(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ie = (e) => e !== null && e !== "false", ae = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), oe = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function se(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? se(e.getRootNode().host));
	return c(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function ce(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(se(e), ie(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var le = /* @__PURE__ */ new WeakMap(), ue;
function de(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return ue ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) le.get(t)?.(n);
	}, { rootMargin: "25%" }), le.set(e, r), ue.observe(e), () => {
		ue.unobserve(e), le.delete(e), r(!1);
	};
}
function fe(e, t, n) {
	if (d(e, "needs-ticket", i(t) ? "" : null), !i(t) || t === n) return;
	let r = { video: e.getAttribute("video") };
	queueMicrotask(() => e.dispatchEvent(new CustomEvent("ticketneeded", {
		bubbles: !0,
		composed: !0,
		detail: r
	})));
}
function pe(e, t, n) {
	let { message: r } = t;
	d(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: r,
		cancelable: !0
	})) && (o("error", t), n && o("warn", n));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function me(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function f(e, t, n) {
	me(e, t), t.set(e, n);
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
var he = 5e3, ge = 6e4;
function _e({ headers: e }) {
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
		let r = e instanceof Error && e.cause instanceof Response ? _e(e.cause) : 0;
		h(tt, this, Date.now() + Math.max(r, Math.min(he * (2 ** (h(et, this, (t = m(et, this), n = t++, t)), n) - 1), ge)));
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
function lt(e, t, n) {
	let r = e.some((e) => n?.(e)), i = [], a = 1e400;
	for (let o of e) {
		let e = ut(o).length + (o.includes(",") ? "&id=" : ",").length + (r ? ut(n(o) ?? "").length + 1 : 0);
		(a + e > ct || i.at(-1).length === t) && (i.push([]), a = 0), i.at(-1).push(o), a += e;
	}
	return i;
}
var ut = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function dt(e, t) {
	let [n, r] = [e.filter((e) => !e.includes(",")), e.filter((e) => e.includes(","))], i = [...n, ...r].map((e) => ut(t?.(e)?.replaceAll(",", " ") ?? ""));
	return [
		...n.length > 0 ? [`ids=${n.map(ut).join(",")}`] : [],
		...r.map((e) => `id=${ut(e)}`),
		...i.some(Boolean) ? [`ticket=${i.join(",")}`] : []
	].join("&");
}
// client/src/page.ts
var _ = globalThis.document;
async function ft() {
	for (; _?.hidden;) await new Promise((e) => _.addEventListener("visibilitychange", e, { once: !0 }));
}
async function pt(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var mt = 4, ht = 2, t = globalThis, _t = t[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), en = /* @__PURE__ */ new Map(), tn = /* @__PURE__ */ new Set(), nn, rn = (e) => c(() => new URL(e, _?.baseURI).origin) ?? "";
function an({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? mt : ht, a = rn(e), o = [..._t.values()].filter((e) => rn(e.url) === a), s = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + s < i) return !0;
	if (a.startsWith("http:")) return !1;
	let l = en.get(a);
	return l === void 0 ? (nn ??= c(on), tn.add(n), !1) : !l.startsWith("http/1");
}
function on() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = rn(t);
			n === "fetch" && en.set(e, r || en.get(e) || "");
		}
		let t = [...tn];
		tn.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function v(e, t) {
	me(e, t), t.add(e);
}
var sn = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakSet(), ln = class extends EventTarget {
	constructor(e) {
		super(), v(this, cn), T(this, "readyState", 0), T(this, "onerror", void 0), f(this, sn, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		p(cn, this, un).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, m(sn, this).abort();
	}
};
async function un(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: m(sn, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) p(cn, this, dn).call(this, e);
	}
}
function dn(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var fn = 20, pn = 5e3, mn = 3e4, hn = 2, gn = () => !!c(() => navigator.serviceWorker.controller), _n = (e) => JSON.parse(e.data), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakSet(), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakMap(), dr = class {
	constructor(e, t = 5e3) {
		v(this, cr), T(this, "works", !1), f(this, er, void 0), f(this, tr, void 0), f(this, nr, new nt()), f(this, rr, !1), f(this, ir, void 0), f(this, ar, 1e400), f(this, or, void 0), f(this, sr, void 0), f(this, lr, () => {
			m(rr, this) && this.open();
		}), f(this, ur, () => {
			h(or, this, void 0);
			let e = m(er, this).wanted();
			if (_?.removeEventListener("visibilitychange", m(ur, this)), e && _?.addEventListener("visibilitychange", m(ur, this)), e && !_?.hidden) return m(er, this).begin();
			p(cr, this, fr).call(this), clearTimeout(m(sr, this)), h(sr, this, void 0), m(er, this).end?.();
		}), h(er, this, e), h(tr, this, t);
	}
	get opened() {
		return m(sr, this) !== void 0;
	}
	update() {
		m(or, this) ?? h(or, this, setTimeout(m(ur, this), fn));
	}
	open() {
		p(cr, this, fr).call(this), this.opened || this.pollLater();
		let e = m(er, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: m(er, this).lowPriority
		};
		h(rr, this, m(nr, this).waits || !an(t, m(lr, this)));
		let n = !m(rr, this) && c(() => ((e) => gn() ? new ln(e) : new EventSource(e))(e));
		if (!n) return !1;
		h(ir, this, n), _t.set(this, t), h(ar, this, Date.now() + mn);
		let r = 1e400, i = () => h(ar, this, Date.now() + hn * r);
		n.addEventListener("heartbeat", (e) => {
			r = _n(e).every, i();
		});
		for (let [e, t] of Object.entries(m(er, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, m(nr, this).worked(), i(), t(_n(e));
		});
		return n.onerror = () => {
			gn() && n.close(), n.readyState === 2 && m(nr, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, h(ar, this, Date.now() + mn);
		}, !0;
	}
	pollLater(e = m(tr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(sr, this)), h(sr, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(ar, this);
			e && this.works && m(er, this).silent?.(), (e || m(rr, this) || m(ir, this)?.readyState === 2 || Date.now() > t + pn) && this.open(), m(er, this).poll();
		}, e));
	}
};
function fr() {
	m(ir, this)?.close(), h(ir, this, void 0), _t.delete(this), h(rr, this, !1), h(ar, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var pr = 100, mr = 5e3, y = /* @__PURE__ */ new WeakMap(), hr = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), gr = /* @__PURE__ */ new WeakMap(), _r = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = /* @__PURE__ */ new WeakMap(), ri = /* @__PURE__ */ new WeakMap(), ii = /* @__PURE__ */ new WeakMap(), ai = /* @__PURE__ */ new WeakMap(), oi = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakSet(), si = class {
	constructor(e) {
		v(this, x), f(this, y, void 0), f(this, hr, /* @__PURE__ */ new Map()), f(this, b, void 0), f(this, gr, new nt()), f(this, _r, /* @__PURE__ */ new Set()), f(this, ei, /* @__PURE__ */ new Set()), f(this, ti, /* @__PURE__ */ new Set()), f(this, ni, /* @__PURE__ */ new Map()), f(this, ri, 0), f(this, ii, void 0), f(this, ai, !1), f(this, oi, 0), h(y, this, e), h(b, this, new dr({
			wanted: () => fi.call(p(x, this)),
			begin: () => p(x, this, li).call(this),
			end: () => this.end(),
			url: () => (h(ni, this, new Map([...m(ti, this)].map((t) => [t, e.tickets.of(t, "see")]))), m(ti, this).size > 0 ? e.url([...m(ti, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(x, this, hi).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, "see", m(ni, this).get(n), "it has expired");
				}
			},
			silent: () => this.fresh(!0),
			poll: () => p(x, this, mi).call(this, (e) => !m(b, this).works || !m(ti, this).has(e))
		})), e.tickets.listen((e) => p(x, this, ci).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(ot(e, (e, t) => a.push(setTimeout(() => na(i, e, t)))));
		for (let e of o) {
			let n = m(hr, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			m(hr, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), m(y, this).tickets.hides(e) && a.push(setTimeout(() => p(x, this, ci).call(this, e)));
		}
		let s = [...o].map((e) => m(y, this).tickets.keep(e));
		return m(b, this).update(), () => {
			for (let e of s) e();
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = m(hr, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && m(hr, this).delete(e);
			}
			m(b, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return m(ei, this).add(t), p(x, this, di).call(this, pr), () => void m(ei, this).delete(t);
	}
	end() {
		clearTimeout(m(ii, this)), h(ii, this, void 0), h(ri, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => m(y, this).tickets.hides(e)) || m(gr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(y, this).cachedFor), r = m(oi, this);
		for (let t of e) m(_r, this).add(t);
		try {
			var i;
			let r = await m(y, this).counts(e, (e, t) => p(x, this, gi).call(this, e, t), t);
			return m(gr, this).worked(), h(oi, this, (i = m(oi, this), ++i)), p(x, this, hi).call(this, r, n), fi.call(p(x, this)) || m(b, this).update(), !r.stale && !e.some((e) => m(y, this).tickets.hides(e));
		} catch (t) {
			m(gr, this).failed(t), !m(b, this).works && r === m(oi, this) && this.fresh(!0);
			for (let n of e) p(x, this, gi).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(_r, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(ai, this) && (h(ai, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(hr, this).values()) e.likes && p(x, this, _i).call(this, e, e.likes);
	}
};
function ci(e) {
	let { tickets: t } = m(y, this), n = m(hr, this).get(e);
	if ((t.hides(e) || t.of(e, "see") !== m(ni, this).get(e)) && m(ti, this).delete(e), !n) return;
	t.hides(e) && (n.cutOff = !0, n.likes && p(x, this, _i).call(this, n, n.likes));
	let r = t.errorOf(e, "see");
	for (let t of [...n.followers]) r ? na(t, r, e) : t.told.delete(e);
	m(b, this).update();
}
function li() {
	let e = !m(b, this).opened;
	p(x, this, ui).call(this), p(x, this, mi).call(this, () => e);
}
function ui() {
	let { opened: e } = m(b, this), t = new Set([...m(ei, this)].map(({ id: e }) => e)), n = p(x, this, pi).call(this, ta), r = m(y, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(ti, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(ti, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(ri, this)) return p(x, this, di).call(this, Math.min(m(ri, this) - Date.now(), mr));
		h(ri, this, Date.now() + mr);
	}
	h(ti, this, new Set(r)), m(b, this).open();
}
function di(e) {
	m(b, this).opened && (m(ii, this) ?? h(ii, this, setTimeout(() => {
		h(ii, this, void 0), p(x, this, ui).call(this);
	}, e)));
}
function fi() {
	return p(x, this, pi).call(this, (e) => ta(e) || ea(e)).length > 0;
}
function pi(e) {
	return [...m(hr, this)].flatMap(([t, n]) => !m(y, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function mi(e) {
	let t = p(x, this, pi).call(this, (t, n) => !m(_r, this).has(n) && (ea(t) || ta(t) && e(n)));
	this.read(t, m(b, this).works && t.some((e) => m(ti, this).has(e)));
}
function hi({ videos: e, stale: t = m(ai, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(b, this).works ? m(ai, this) : t, n);
	for (let t of e) {
		let e = m(hr, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= m(y, this).tickets.hides(t.id), p(x, this, _i).call(this, e, t));
	}
}
function gi(e, t) {
	let n = m(hr, this).get(t);
	if (n && !n.likes && !m(y, this).tickets.hides(t)) for (let r of [...n.followers]) na(r, e, t);
}
function _i(e, t) {
	let n = this.shown({
		...t,
		stale: m(ai, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ea = ({ likes: e, cutOff: t }) => !e || !!t, ta = ({ followers: e }) => [...e].some(({ live: e }) => e);
function na({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var ra = ({ from: e, to: t }) => e || t ? "now" : "both", ia = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function aa(e) {
	if (!("videos" in e)) return e;
	let { as_of: t, stale: n, ...r } = e;
	return {
		now: r,
		last: {
			start: r.start,
			end: r.start,
			videos: []
		},
		as_of: t,
		stale: n
	};
}
// client/src/requests.ts
var oa = 1e4, sa = 35e3;
async function ca(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? oa : sa)
		});
	} catch {
		let t = `COUNTER_${r ? "GATEWAY" : "API"}_ORIGINS`, n = globalThis.location?.protocol === "file:" ? "a file: serve this page over HTTP" : `this page's origin (${t})`;
		throw new E("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow ${n}`, 0);
	}
	let { ok: a, status: o } = i, s = await i.json().catch(() => void 0);
	if (a && s) return s;
	let c = o >= 400 && o < 500 && o !== 408 && o !== 429;
	throw new E(s?.refused ? "ticket" : "failed", s?.detail ?? `unexpected answer with status ${o}`, c ? void 0 : _e(i), o);
}
var la = (e) => new Promise((t, n) => {
	let r = setTimeout(n, oa, "the function did not answer in time");
	(async () => e())().then(t, n).finally(() => clearTimeout(r));
}), ua = (e) => String(e).replace(/\/+$/, ""), da = (e) => `/likes/${encodeURIComponent(e)}`, fa = () => [...crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16))].map((e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/tickets.ts
pa = [
	"see",
	"like",
	"hearts"
], ma = {
	see: /^[\dsh]/,
	like: /^[\dlm]/,
	hearts: /^h/
}, ha = (e, t) => ma[t].test(e), ga = (e) => /^[a-z]?\d{1,20}\.[^\s,<]{1,64}$/.test(e), _a = (e) => 1e3 * Number(/\d+/.exec(e)) || 1e400, eo = /* @__PURE__ */ new WeakMap(), to = /* @__PURE__ */ new WeakSet(), no = class {
	constructor() {
		v(this, to), T(this, "videos", /* @__PURE__ */ new Map()), f(this, eo, /* @__PURE__ */ new Set()), T(this, "renewal", void 0);
	}
	askAgain() {
		for (let { needs: e } of this.videos.values()) for (let t of e.values()) t.state === "denied" && (t.state = "unmet");
		this.renewal?.plan();
	}
	offer(e, t) {
		let n = t?.trim();
		if (!n) return;
		if (!ga(n)) return o("warn", `like counter: a ticket is ignored, since it lacks the form EXPIRY.MAC: ${n.slice(0, 20)}…`);
		let r = p(to, this, ro).call(this, e);
		if (r.bad.has(n) || r.good.includes(n)) return;
		r.good = [n, ...r.good].sort((e, t) => _a(t) - _a(e) || 0), this.renewal?.plan();
		let i = [...r.needs.keys()].filter((t) => this.of(e, t));
		for (let e of i) r.needs.delete(e);
		i.length > 0 && this.tell(e);
	}
	of(e, t) {
		return this.videos.get(e)?.good.find((e) => ha(e, t));
	}
	refuse(e, t, n, r) {
		let i = p(to, this, ro).call(this, e);
		if (i.bad.add(n), i.good = i.good.filter((e) => e !== n), !this.of(e, t) && !i.needs.has(t)) {
			let a = new E("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${r}`, void 0, 403);
			i.needs.set(t, {
				error: a,
				state: this.renewal ? "asked" : "unmet"
			}), this.renewal?.refused(i, n);
		}
		this.tell(e);
	}
	async spend(e, t, n, r) {
		let a = this.of(e, t);
		try {
			if (!this.lackOf(e, t)) return await n(a);
		} catch (n) {
			if (!i(n)) throw n;
			this.refuse(e, t, a, n.message.replace("like counter: ", ""));
		}
		let o = this.lackOf(e, t);
		throw o && (!r || this.denies(e, t)) ? o : new E("ticket", `video ${JSON.stringify(e)} waits for a new ticket`, 0, 403);
	}
	retry(e, t) {
		this.videos.get(e)?.needs.delete(t);
	}
	lackOf(e, t) {
		return this.videos.get(e)?.needs.get(t)?.error;
	}
	denies(e, t) {
		return this.videos.get(e)?.needs.get(t)?.state === "denied";
	}
	errorOf(e, ...t) {
		return t.map((t) => this.videos.get(e)?.needs.get(t)).find((e) => e && e.state !== "asked")?.error;
	}
	hides(e) {
		return !!this.lackOf(e, "see");
	}
	keep(e, t) {
		let [n, r] = [p(to, this, ro).call(this, e), () => t?.()];
		return n.users.add(r), this.renewal?.plan(), () => {
			n.users.delete(r) && (n.users.size + n.good.length + n.bad.size === 0 && this.videos.delete(e), this.renewal?.plan());
		};
	}
	listen(e) {
		return m(eo, this).add(e), () => void m(eo, this).delete(e);
	}
	tell(e) {
		for (let t of [...m(eo, this), ...p(to, this, ro).call(this, e).users]) t(e);
	}
};
function ro(e) {
	let t = this.videos.get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set(),
		needs: /* @__PURE__ */ new Map(),
		users: /* @__PURE__ */ new Set()
	};
	return this.videos.set(e, t), t;
}
// client/src/gateway.ts
var io = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
});
async function ao(e) {
	let { detail: t, refused: n } = await e.json().catch(() => ({}));
	return Object.assign(Error(`like counter: ${t ?? `the gateway answered ${e.status}`}`, { cause: e }), {
		detail: t,
		refused: n
	});
}
var oo = (e) => e.toISOString?.() ?? String(e), so = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakMap(), lo = /* @__PURE__ */ new WeakMap(), uo = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakSet(), fo = class {
	constructor(e = "", t = 200, n) {
		v(this, S), T(this, "tickets", new no()), f(this, so, void 0), f(this, co, void 0), f(this, lo, void 0), f(this, uo, (e) => this.tickets.of(e, "see")), h(so, this, ua(e)), h(co, this, t), h(lo, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = g) {
		let n = ot(e, t), r = await p(S, this, po).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.lackOf(e, "see") ?? at(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...io(r)
		};
	}
	async history(e, t = {}) {
		ot([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(S, this, mo).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: m(uo, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return ot([e], g), p(S, this, mo).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: m(uo, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return aa(await p(S, this, mo).call(this, "videos/trending", {
			...e,
			window: ia(e),
			of: ra(e)
		}));
	}
	async totals(e, t) {
		let n = await p(S, this, po).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...io(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(S, this, ho).call(this, `${t}/stream?${dt(e, m(uo, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return p(S, this, ho).call(this, "videos/trending/stream", {
			window: ia(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: ra(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return lt(e, m(co, this), m(uo, this));
	}
};
async function po(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, m(uo, this).call(this, e)]));
		try {
			r.push(await p(S, this, mo).call(this, `${e}?${dt(i, m(uo, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: s = [] } = a, c = s.filter((e) => t.has(e));
			if (c.length === 0) throw a;
			for (let e of c) this.tickets.refuse(e, "see", t.get(e), e === s[0] ? o : "it is missing, wrong or expired");
			r.push(...await p(S, this, po).call(this, e, i, n));
		}
	}
	return r;
}
async function mo(e, t) {
	let n = m(lo, this), r = {
		...c(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(oa)
	}, i = await fetch(p(S, this, ho).call(this, e, t), r);
	if (i.ok) return pt(i);
	throw await ao(i);
}
function ho(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, oo(t)]]);
	return `${m(so, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var go = 1e3, _o = /* @__PURE__ */ new WeakMap(), es = /* @__PURE__ */ new WeakMap(), ts = /* @__PURE__ */ new WeakMap(), ns = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), rs = class {
	constructor(e) {
		v(this, w), f(this, _o, void 0), f(this, es, /* @__PURE__ */ new Set()), f(this, ts, new dr({
			wanted: () => m(es, this).size > 0,
			begin: () => p(w, this, is).call(this),
			end: () => p(w, this, as).call(this),
			url: () => m(_o, this).url,
			events: {
				feed_state: ({ stale: e }) => p(w, this, cs).call(this, e),
				trending: (e) => p(w, this, ss).call(this, e)
			},
			silent: () => p(w, this, cs).call(this, !0),
			poll: () => void p(w, this, os).call(this),
			lowPriority: !0
		})), f(this, ns, new nt()), f(this, C, void 0), h(_o, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(C, this) && t(m(C, this)), m(es, this).add(t), m(ts, this).update(), () => {
			m(es, this).delete(t), m(ts, this).update();
		};
	}
};
function is() {
	m(ts, this).opened || m(ts, this).pollLater(m(ts, this).open() ? go : 0);
}
function as() {
	m(es, this).size === 0 && h(C, this, void 0);
}
async function os() {
	if (m(ts, this).works && m(C, this) || m(ns, this).waits) return;
	let e = m(C, this);
	try {
		let t = await m(_o, this).request();
		m(ns, this).worked(), m(ts, this).opened && (!m(ts, this).works || m(C, this) === e) && p(w, this, ls).call(this, t);
	} catch (e) {
		m(ns, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), m(ts, this).works || p(w, this, cs).call(this, !0);
	}
}
function ss(e) {
	p(w, this, ls).call(this, aa(e));
}
function cs(e) {
	m(C, this) && p(w, this, ls).call(this, {
		...m(C, this),
		stale: e
	});
}
function ls({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(C, this))) {
		h(C, this, r);
		for (let e of [...m(es, this)]) e(r);
	}
}
// client/src/windows.ts
var us = {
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
}, ds = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakMap(), ms = class extends si {
	constructor(...e) {
		super(...e), f(this, fs, -1e400), f(this, ps, void 0);
	}
	fresh(e, t) {
		!e && t && h(fs, this, Math.max(m(fs, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(fs, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(ps, this) ?? h(ps, this, setTimeout(() => {
			h(ps, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(ps, this)), h(ps, this, void 0);
	}
}, 
// client/src/index.ts
hs = (e) => console.error(e), gs = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), _s = /* @__PURE__ */ new WeakMap(), ec = /* @__PURE__ */ new WeakMap(), tc = /* @__PURE__ */ new WeakMap(), nc = /* @__PURE__ */ new WeakMap(), rc = /* @__PURE__ */ new WeakSet(), ic = class extends fo {
	constructor(...e) {
		super(...e), v(this, rc), f(this, _s, new ms({
			counts: (e, t) => p(rc, this, ac).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: us,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, ec, new si({
			counts: (e, t, n) => p(rc, this, oc).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...us,
				totals: gs
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(tc, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, tc, !0), f(this, nc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = hs) {
		return m(_s, this).follow(e, t, n);
	}
	followTotals(e, t, n = hs, { live: r = !0 } = {}) {
		return m(ec, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(ec, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(_s, this), m(ec, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = m(nc, this).get(n) ?? new rs(i);
		return m(nc, this).set(n, a), a.follow(t);
	}
};
async function ac(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ds)
	};
}
async function oc(e, t, n) {
	try {
		if (m(tc, this)) return gs(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(rc, this, ac).call(this, e, t);
	return h(tc, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, sc = n[Symbol.for("like-counter 3")] ??= /* @__PURE__ */ new Map();
function cc(e) {
	let t = ua(e), n = sc.get(t) ?? new ic(t);
	return sc.set(t, n), n;
}
// client/src/no-gateway.ts
var lc = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), uc = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/video-element.ts
dc = /* @__PURE__ */ new WeakMap(), fc = class extends s {
	constructor(...e) {
		super(...e), f(this, dc, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(dc, this, e), d(this, "video", e);
	}
	get ticket() {
		return this.getAttribute("ticket");
	}
	set ticket(e) {
		d(this, "ticket", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		d(this, "gateway", e);
	}
	get videoId() {
		let e = this.video || void 0;
		return e === String(m(dc, this)) ? m(dc, this) ?? e : e;
	}
}, 
// client/src/like-counter-element.ts
pc, mc = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", hc = ({ cause: e, name: t }) => e instanceof Response ? lc(e.status) : t !== "Error", gc = /* @__PURE__ */ new WeakMap(), _c = /* @__PURE__ */ new WeakMap(), el = /* @__PURE__ */ new WeakMap(), tl = /* @__PURE__ */ new WeakMap(), nl = /* @__PURE__ */ new WeakSet(), r = class extends fc {
	constructor(...e) {
		super(...e), v(this, nl), f(this, gc, void 0), f(this, _c, {}), f(this, el, {}), f(this, tl, void 0);
	}
	connectedCallback() {
		re(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || l(this, mc, ne(), u("span", "count"), document.createElement("i")), p(nl, this, rl).call(this);
	}
	disconnectedCallback() {
		m(gc, this)?.call(this), h(gc, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(tl, this, oe(n)), m(gc, this) && (e === "video" || e === "gateway" || e === "live" ? p(nl, this, rl).call(this) : e === "ticket" ? p(nl, this, il).call(this) : n !== t && p(nl, this, al).call(this, m(el, this)));
	}
};
function rl() {
	m(gc, this)?.call(this);
	let e = this.videoId, t = ua(this.gateway ?? pc.gatewayOf(this)), n = cc(t), r = m(_c, this);
	h(_c, this, {
		id: e,
		counter: n
	}), p(nl, this, il).call(this), r.id !== void 0 && e !== r.id && h(tl, this, void 0), p(nl, this, al).call(this, e === r.id && n === r.counter ? m(el, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => p(nl, this, al).call(this, e), (e) => {
		p(nl, this, al).call(this, {
			...m(el, this),
			stale: (m(el, this).total ?? m(tl, this)) !== void 0,
			error: e
		}), pe(this, e, hc(e) ? uc(t) : void 0);
	}, { live: !ae(this, "live") }), a = e === void 0 ? void 0 : de(this, () => n.prefer(e));
	h(gc, this, () => {
		i(), a?.();
	});
}
function il() {
	queueMicrotask(() => {
		let { id: e, counter: t } = m(_c, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function al(e) {
	fe(this, e.error, m(el, this).error);
	let { total: t = m(tl, this), stale: n, error: r } = h(el, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = ce(this, t), a.textContent = t === void 0 ? "" : ` ${p(nl, this, ol).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), d(this, "error", r?.message);
}
function ol(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(se(this)).select(e)}`) ?? t;
}
pc = r, T(r, "observedAttributes", [
	"video",
	"ticket",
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
]), T(r, "gatewayOf", () => "");
// client/src/renewal.ts
function sl(e, t) {
	let { tickets: n } = typeof e == "object" && "tickets" in e ? e : cc(String(e));
	n.renewal = new ru(n, t), n.askAgain();
}
var cl = 50, ll = 3e5, ul = 1e4, dl = {
	first: 1e3,
	last: 6e4
}, fl = /* @__PURE__ */ new WeakMap(), pl = /* @__PURE__ */ new WeakMap(), ml = /* @__PURE__ */ new WeakMap(), hl = /* @__PURE__ */ new WeakMap(), gl = /* @__PURE__ */ new WeakMap(), _l = /* @__PURE__ */ new WeakMap(), eu = /* @__PURE__ */ new WeakMap(), tu = /* @__PURE__ */ new WeakMap(), nu = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), ru = class {
	constructor(e, t) {
		v(this, D), f(this, fl, void 0), f(this, pl, void 0), f(this, ml, /* @__PURE__ */ new WeakMap()), f(this, hl, .2 + .8 * Math.random()), f(this, gl, 0), f(this, _l, 0), f(this, eu, !1), f(this, tu, !1), f(this, nu, void 0), h(fl, this, e), h(pl, this, t), _ && (_.addEventListener("visibilitychange", () => this.plan()), addEventListener("online", () => {
			h(_l, this, 0);
			for (let t of e.videos.values()) p(D, this, su).call(this, t).notBefore = 0;
			this.plan();
		}));
	}
	refused(e, t) {
		let n = p(D, this, su).call(this, e);
		Date.now() - n.answered < ul ? p(D, this, uu).call(this, n) : n.failures = 0, t && _a(t) < 1e400 && h(gl, this, Math.max(m(gl, this), _a(t))), this.plan();
	}
	plan() {
		m(tu, this) || (h(tu, this, !0), p(D, this, iu).call(this, cl));
	}
};
function iu(e) {
	clearTimeout(m(nu, this)), e < 1e400 && h(nu, this, setTimeout(() => p(D, this, au).call(this), Math.min(e, dl.last)));
}
function au() {
	if (h(tu, this, !1), m(eu, this) || m(fl, this).renewal !== this) return;
	let e = Date.now(), t = [...m(fl, this).videos].filter(([, e]) => e.users.size > 0 && !fu(e)), n = t.reduce((e, [, t]) => Math.min(e, p(D, this, ou).call(this, t)), 1e400);
	if (n > e) return p(D, this, iu).call(this, n - e);
	let r = Math.max(e, m(gl, this)) + ll;
	h(gl, this, 0), p(D, this, cu).call(this, t.filter(([, e]) => du(e).length > 0 || p(D, this, su).call(this, e).expiry <= r));
}
function ou(e) {
	let [t, { notBefore: n, ahead: r }] = [du(e), p(D, this, su).call(this, e)];
	return _?.hidden && t.every((e) => e === "see") ? 1e400 : Math.max(m(_l, this), n, t.length > 0 ? 0 : r);
}
function su(e) {
	let t = m(ml, this).get(e) ?? {
		expiry: 0,
		ahead: 1e400,
		notBefore: 0,
		answered: -1e400,
		failures: 0
	};
	m(ml, this).set(e, t);
	let n = pa.flatMap((t) => e.good.find((e) => ha(e, t)) ?? []), r = n.length > 0 ? Math.min(...n.map(_a)) : 0;
	if (r === t.expiry) return t;
	let i = r - Date.now();
	return Object.assign(t, {
		expiry: r,
		ahead: i > ul ? r - m(hl, this) * Math.min(i / 4, ll) : 1e400
	});
}
async function cu(e) {
	h(eu, this, !0);
	let t = await la(() => m(pl, this).call(this, e.map(([e]) => e))).then(mu).catch((e) => {
		o("warn", `like counter: no new tickets: ${String(e)}`);
	});
	h(_l, this, 0);
	for (let [n, r] of e) {
		let e = p(D, this, su).call(this, r), i = t ? [t.get(n) || []].flat().map((e) => String(e).trim()) : void 0;
		p(D, this, lu).call(this, n, r, i) ? Object.assign(e, {
			ahead: 1e400,
			notBefore: 0,
			answered: i.length > 0 ? Date.now() : -1e400
		}) : p(D, this, uu).call(this, e), t || h(_l, this, Math.max(m(_l, this), e.notBefore));
	}
	h(eu, this, !1), this.plan();
}
function lu(e, t, n) {
	for (let r of n ?? []) {
		if (m(fl, this).offer(e, r), t.good.includes(r)) for (let e of t.good) pu(r, e) && t.bad.add(e);
		t.good = t.good.filter((e) => !t.bad.has(e));
	}
	let r = !!n?.every(ga);
	for (let e of du(t)) t.needs.get(e).state = r && !n.some((t) => ha(t, e)) ? "denied" : "unmet";
	return t.needs.size > 0 && m(fl, this).tell(e), r && du(t).length === 0;
}
function uu(e) {
	e.notBefore = Date.now() + Math.min(dl.first * 2 ** e.failures++, dl.last) * (1 + m(hl, this) / 2);
}
var du = ({ needs: e }) => [...e].flatMap(([e, { state: t }]) => t === "denied" ? [] : [e]), fu = (e) => e.needs.size > 0 && e.good.length + du(e).length === 0, pu = (e, t) => _a(t) < _a(e) && pa.every((n) => ha(e, n) || !ha(t, n));
function mu(e) {
	if (Object.prototype.toString.call(e) !== "[object Object]") throw Error("the function must return an object with tickets by id");
	return new Map(Object.entries(e));
}
r.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", r);
var hu = 6e4, gu = 5e3, _u = {
	first: 500,
	last: 3e4
}, ed = 3e3, td = 6e4, nd = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), rd = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), id = /* @__PURE__ */ new WeakMap(), ad = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), dd = /* @__PURE__ */ new WeakMap(), fd = /* @__PURE__ */ new WeakMap(), pd = /* @__PURE__ */ new WeakMap(), md = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakSet(), hd = class e {
	constructor(e) {
		v(this, F), f(this, nd, void 0), f(this, O, void 0), f(this, k, void 0), f(this, A, 0), f(this, j, "idle"), f(this, rd, void 0), f(this, M, void 0), f(this, id, void 0), f(this, ad, void 0), f(this, N, []), f(this, od, 0), f(this, sd, 0), f(this, cd, !1), f(this, ld, 1e400), f(this, ud, 0), f(this, P, 0), f(this, dd, 0), f(this, fd, []), f(this, pd, void 0), f(this, md, void 0), h(nd, this, e);
	}
	get liked() {
		return m(j, this) === "await" ? m(rd, this).liked : m(j, this) === "write" ? m(k, this).liked : m(O, this);
	}
	get pending() {
		return m(j, this) !== "idle";
	}
	get unsent() {
		return m(j, this) === "write" && m(k, this).until ? m(k, this) : void 0;
	}
	get trace() {
		return {
			at: m(A, this),
			liked: this.liked,
			receipts: m(N, this),
			unanswered: m(j, this) === "write" || m(j, this) === "await"
		};
	}
	get watch() {
		let e = m(j, this) !== "write" && m(k, this)?.until;
		return {
			at: m(A, this),
			click: e ? m(k, this) : void 0,
			lost: m(fd, this)
		};
	}
	get delayed() {
		return m(j, this) === "write" && m(cd, this);
	}
	get slowAt() {
		return m(j, this) === "write" && !m(cd, this) ? m(ld, this) : 1e400;
	}
	get clickError() {
		return m(pd, this);
	}
	get readError() {
		return m(md, this);
	}
	get due() {
		return m(M, this) ? 1e400 : m(j, this) === "await" ? Math.max(m(ud, this), m(rd, this).until) : m(j, this) === "write" ? m(od, this) : m(ud, this);
	}
	busy(e) {
		return this.pending || m(fd, this).some(({ until: t }) => e < t + gu);
	}
	assume(e) {
		m(O, this) ?? h(O, this, e);
	}
	press(e, t, n) {
		p(F, this, _d).call(this, {
			liked: e,
			at: Math.max(t, m(A, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		p(F, this, gd).call(this, e.at) && (n && p(F, this, tf).call(this, {
			...e,
			until: t + hu
		}), p(F, this, _d).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && m(j, this) !== "write" && p(F, this, gd).call(this, e)) {
			if (h(A, this, e), h(k, this, void 0), h(pd, this, void 0), h(N, this, [.../* @__PURE__ */ new Set([...m(N, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				h(j, this, "await"), h(rd, this, {
					liked: t,
					at: e,
					until: n + gu
				}), p(F, this, tf).call(this, {
					liked: t,
					at: e,
					until: n + hu
				});
			} else h(O, this, t), h(j, this, m(N, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) p(F, this, tf).call(this, e);
		m(j, this) === "write" || e < m(A, this) || (e > m(A, this) && h(k, this, void 0), !t || e === m(A, this) && m(pd, this) || (h(A, this, e), m(k, this) ?? h(k, this, t)));
	}
	leave(e, t = !1) {
		if (m(j, this) !== "write") return;
		let n = m(k, this);
		if (t && m(M, this)?.click === n) return;
		m(M, this) && p(F, this, tf).call(this, {
			...m(M, this).click,
			until: e + hu
		});
		let r = m(fd, this).some(({ liked: e }) => e !== n.liked), i = m(P, this) === 0 && e >= m(sd, this);
		if (m(id, this)?.liked !== n.liked && (r || i)) return p(F, this, tf).call(this, {
			...n,
			until: e + hu
		}), h(id, this, n), n;
	}
	restored(t) {
		if (m(j, this) === "write" && !t) return this;
		let n = new e(m(nd, this));
		return h(O, n, this.liked), h(N, n, m(N, this)), this.pending && h(j, n, "verify"), n;
	}
	hurry() {
		h(od, this, m(sd, this));
	}
	letGo() {
		m(k, this) && h(k, this, {
			liked: m(k, this).liked,
			at: m(k, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(ad, this, void 0), h(ud, this, 0), t && m(N, this).push(t), n && p(F, this, tf).call(this, n), e && (m(M, this) && m(M, this).click.liked !== e.liked && (m(M, this).crossed = !0), e.at > m(A, this) || e.at === m(A, this) && (e.liked || !m(k, this)?.liked) ? (h(A, this, e.at), h(k, this, e), h(O, this, e.liked), h(pd, this, void 0), h(P, this, 0), m(M, this) || h(j, this, "idle")) : m(k, this) && m(k, this).liked !== e.liked && p(F, this, rf).call(this));
	}
	next(e) {
		var t;
		if (e >= this.slowAt && h(cd, this, !0), !(e < this.due)) return m(j, this) === "write" ? (h(P, this, (t = m(P, this), ++t)), h(ld, this, Math.min(m(ld, this), e + ed)), h(id, this, m(k, this)), h(M, this, {
			click: m(k, this),
			covers: m(N, this).length,
			crossed: !1
		}), { write: m(k, this) }) : (h(ud, this, 1e400), h(ad, this, { after: m(N, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: a } = m(M, this), o = n.liked === m(k, this).liked;
		if (h(M, this, void 0), h(id, this, void 0), h(ud, this, h(dd, this, 0)), typeof e == "string") return h(cd, this, !1), h(ld, this, 1e400), m(N, this).splice(0, r, e), h(O, this, n.liked), o && !a && h(j, this, "verify"), {
			click: o ? m(k, this) : n,
			receipt: e
		};
		let { retryAfter: s = 1e400 } = e;
		i(e) || h(cd, this, !0);
		let c = t + s < (m(k, this).until ?? 0), l = o && !c && (s > td || m(P, this) >= 5);
		return (c || s <= td) && (h(sd, this, t + s), h(od, this, t + (l ? s : p(F, this, af).call(this, m(P, this), s)))), l && (h(cd, this, !1), h(j, this, "idle"), h(k, this, void 0), h(pd, this, e)), s < 1e400 && e.status !== 429 && !i(e) ? { lost: p(F, this, tf).call(this, {
			...n,
			until: t + hu
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(ad, this) && (h(ad, this, void 0), h(md, this, t instanceof E ? t : void 0), t instanceof E ? p(F, this, nf).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(O, this) ?? h(O, this, t.liked), p(F, this, nf).call(this, 0, r)) : (h(dd, this, 0), m(N, this).shift(), t.abandoned && m(N, this).length === 0 && t.liked !== m(O, this) && h(pd, this, new E("failed", "the click could not be confirmed")), m(N, this).length === 0 ? p(F, this, ef).call(this, t.liked, n, r) : h(ud, this, 0)), !0);
	}
};
function gd(e) {
	return e > m(A, this) || e === m(A, this) && m(j, this) === "await";
}
function _d(e) {
	h(A, this, e.at), h(k, this, e), h(P, this, 0), this.hurry(), p(F, this, rf).call(this);
}
function ef(e, t, n) {
	let r = m(k, this)?.liked === !e;
	h(O, this, e);
	let i = m(fd, this).some((n) => n.liked === e && n.at <= m(A, this) && t < n.until + 6e4);
	if (h(fd, this, m(fd, this).filter(({ until: e }) => t < e)), r && i && (m(P, this) < 5 || n < (m(k, this).until ?? 0))) return h(od, this, Math.max(m(od, this), n + p(F, this, af).call(this, m(P, this), 0))), p(F, this, rf).call(this);
	r && !e && this.pending && h(pd, this, new E("refused", "the like was not counted; the viewer may be at a limit")), r || h(P, this, 0), m(fd, this).some((t) => t.liked !== e) && h(ud, this, n + gu), h(j, this, "idle");
}
function tf(e) {
	return m(fd, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || h(fd, this, [...m(fd, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function nf(e, t) {
	var n;
	(h(dd, this, (n = m(dd, this), ++n)) >= 5 || e === void 0) && h(j, this, "idle"), e !== void 0 && h(ud, this, t + p(F, this, af).call(this, m(dd, this), Math.min(e, td)));
}
function rf() {
	m(j, this) !== "write" && h(ld, this, 1e400), h(j, this, "write"), h(ad, this, h(pd, this, void 0));
}
function af(e, t) {
	return Math.max(t, Math.min(_u.first * 2 ** (e - 1), _u.last)) * (1 + m(nd, this).call(this) / 2);
}
// client/src/count.ts
var of = 1e4, sf = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), cf = /* @__PURE__ */ new WeakMap(), lf = /* @__PURE__ */ new WeakMap(), uf = /* @__PURE__ */ new WeakSet(), df = class {
	constructor() {
		v(this, uf), f(this, sf, void 0), f(this, I, void 0), f(this, L, void 0), f(this, cf, !1), f(this, lf, void 0);
	}
	get held() {
		return m(L, this) === void 0 ? void 0 : {
			others: m(I, this),
			until: m(L, this)
		};
	}
	get due() {
		return m(L, this) ?? 1e400;
	}
	hold(e) {
		m(I, this) ?? h(I, this, p(uf, this, ff).call(this, e) ?? m(lf, this)?.others), h(L, this, 1e400);
	}
	mark(e) {
		m(lf, this) ?? h(lf, this, { others: m(I, this) ?? p(uf, this, ff).call(this, e) });
	}
	checked(e) {
		e && m(lf, this) && this.hold(void 0), h(lf, this, void 0);
	}
	resume({ others: e, until: t }) {
		m(I, this) ?? h(I, this, m(lf, this)?.others), h(L, this, Math.max(m(L, this) ?? 0, t)), e !== void 0 && (h(I, this, Math.max(m(I, this) ?? e, e)), h(cf, this, !0));
	}
	release() {
		h(I, this, h(L, this, void 0)), h(cf, this, !1);
	}
	update(e, t, n) {
		h(sf, this, e), m(L, this) !== void 0 && h(L, this, t ? 1e400 : Math.min(m(L, this), n + of)), m(I, this) !== void 0 && e !== void 0 && (h(I, this, Math.max(m(I, this), e - 1)), m(cf, this) || h(I, this, Math.min(m(I, this), e)));
	}
	agrees(e) {
		return m(I, this) !== void 0 && e !== void 0 && this.shown(e) === m(sf, this);
	}
	shown(e) {
		if (m(sf, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(I, this) === void 0 || e === void 0 ? m(sf, this) : m(I, this) + t);
	}
};
function ff(e) {
	return m(sf, this) === void 0 || e === void 0 ? void 0 : m(sf, this) - Number(e);
}
// client/src/json.ts
function pf(e) {
	return JSON.stringify(e, function(e) {
		return this[e];
	});
}
// client/src/kept.ts
var mf = /* @__PURE__ */ new WeakMap(), hf = class {
	constructor(e, t) {
		f(this, mf, void 0), h(mf, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return gf((t) => JSON.parse(t.getItem(m(mf, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(mf, this) + e;
		return !!gf((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, pf(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (gf((e) => [...Array(e.length).keys()].map((t) => e.key(t) ?? "")) ?? []).filter((e) => e.startsWith(m(mf, this))).map((e) => e.slice(m(mf, this).length));
	}
}, gf = (e) => c(() => _ && e(localStorage)), _f = 36e5, ep = /* @__PURE__ */ new WeakMap(), tp = class {
	constructor(e, t) {
		f(this, ep, void 0), h(ep, this, new hf(e, "count")), this.prune(t - _f);
	}
	ids() {
		return m(ep, this).names();
	}
	get(e) {
		return m(ep, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? m(ep, this).set(e, n) : a && m(ep, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		m(ep, this).sift(({ until: t }) => e < t);
	}
}, np = 1e4, rp = /* @__PURE__ */ new WeakMap(), ip = /* @__PURE__ */ new WeakSet(), ap = class {
	constructor(e) {
		v(this, ip), f(this, rp, void 0), h(rp, this, new hf(e, "click"));
	}
	put(e) {
		return p(ip, this, op).call(this, e) || m(rp, this).set(up(e), e);
	}
	remove(e) {
		p(ip, this, op).call(this, e) || m(rp, this).set(up(e));
	}
	all(e) {
		return m(rp, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + np));
	}
};
function op(e) {
	return (m(rp, this).get(up(e))?.click?.at ?? 0) > e.click.at;
}
var sp = /* @__PURE__ */ new WeakMap(), cp = class {
	constructor(e) {
		f(this, sp, void 0), h(sp, this, new hf(e, "watch"));
	}
	get(e, t) {
		let n = m(sp, this).get(up(e));
		return n && lp(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		m(sp, this).set(up(e), lp(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		m(sp, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return m(sp, this).sift((t) => lp(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, lp = (e, t) => !!c(() => e.lost.some(({ until: e }) => t < e)), up = ({ who: e, id: t }) => pf([e, t]);
// client/src/token.ts
function dp(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var fp = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function pp(e) {
	let t = dp(e);
	if (!t) throw new E("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? pf(Object.entries(t).filter(([e]) => !fp.has(e))));
}
var mp = 864e5, 
// client/src/guest.ts
hp = "\0guest", gp = 864e5, _p = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), em = /* @__PURE__ */ new WeakMap(), tm = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakSet(), nm = class {
	constructor(e) {
		v(this, z), f(this, _p, void 0), f(this, R, void 0), f(this, em, void 0), f(this, tm, !1), h(_p, this, e), h(R, this, new hf(e.gateway, "guest"));
	}
	get exists() {
		return !!(om.call(p(z, this)) ?? p(z, this, sm).call(this));
	}
	get possible() {
		return this.exists || m(R, this).set("probe", "0".repeat(64)) && m(R, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(z, this, sm).call(this);
		try {
			if (r) return await p(z, this, am).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(om.call(p(z, this)) ?? n)) throw e;
		}
		if (!om.call(p(z, this)) && !m(R, this).set("secret", fa())) throw new E("failed", "the browser's storage is full");
		(n || !m(em, this)) && h(em, this, p(z, this, im).call(this, n, void 0, n && /\?.*/.exec(t)?.[0]).finally(() => h(em, this, void 0)));
		let { token: i, receipt: a } = await m(em, this);
		return n ? { receipt: a } : p(z, this, am).call(this, "pass", i, e, t);
	}
	fetchToken() {
		m(tm, this) || !om.call(p(z, this)) || p(z, this, sm).call(this) || (h(tm, this, !0), p(z, this, im).call(this).catch(() => void 0));
	}
	async renew() {
		let e = p(z, this, sm).call(this);
		e && Date.now() >= e.since + gp && await p(z, this, im).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(R, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(z, this, rm).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function rm(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = p(z, this, sm).call(this, e) ?? g(new E("failed", "another tab has moved the guest", 0));
		return p(z, this, am).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(p(z, this, sm).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : g(e));
		if (a.length === 0 && s) throw new E("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e, ticket: r } of a) {
			let i = () => n("DELETE", da(e));
			await t(e, r, i) ? await i() : c = !0;
		}
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), m(R, this).set(e), e === "pass" && m(R, this).set("secret"));
}
async function im(e, t, n = "") {
	let [r, i] = [om.call(p(z, this)), p(z, this, sm).call(this)], a = await m(_p, this).send("POST", `/guests${n}`, t, r ? {
		secret: r,
		like: e
	} : void 0), [o, s] = [p(z, this, sm).call(this), pp(a.token)];
	if (o && o.token !== i?.token && !a.receipt) return { token: o.token };
	let c = o && pp(o.token) === s;
	return (!o || c || m(R, this).set(`former ${pp(o.token)}`, o)) && (m(R, this).set("pass", {
		...c && o,
		...a,
		since: Date.now()
	}), m(R, this).set(`former ${s}`)), a;
}
async function am(e, t, n, r) {
	let i = await m(_p, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(z, this, sm).call(this, e), i];
	return o && a && pp(a.token) === pp(t) && m(R, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function om() {
	return m(R, this).get("secret");
}
function sm(e = "pass") {
	return m(R, this).get(e);
}
// client/src/pairs.ts
var cm = 36e5, lm = /* @__PURE__ */ new WeakMap(), um = /* @__PURE__ */ new WeakMap(), dm = class {
	constructor(e) {
		T(this, "receipt", void 0), f(this, lm, void 0), f(this, um, /* @__PURE__ */ new Map()), h(lm, this, e);
	}
	forget() {
		this.receipt = void 0, m(um, this).clear();
	}
	abandoned(e, t) {
		return t - (m(um, this).get(e) ?? t) >= cm;
	}
	async write(e, t, n) {
		let r = e === "PUT" ? t : void 0, { receipt: i } = await m(lm, this).request(e, t ? da(t) + ((e) => e ? `?ticket=${encodeURIComponent(e)}` : "")(r && n) : "", r);
		if (typeof i != "string") throw new E("failed", "the answer of the API has no receipt");
		return this.keep(i);
	}
	keep(e) {
		return m(um, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(dt(e), t);
		if (!Array.isArray(n)) throw new E("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return m(lm, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(lm, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(um, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(um, this).get(t) ?? -1e400) < cm) throw new E("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
fm = /* @__PURE__ */ new WeakMap(), pm = /* @__PURE__ */ new WeakMap(), mm = /* @__PURE__ */ new WeakMap(), hm = /* @__PURE__ */ new WeakMap(), gm = /* @__PURE__ */ new WeakSet(), _m = class {
	constructor(e = "", t) {
		v(this, gm), T(this, "gateway", void 0), f(this, fm, void 0), f(this, pm, void 0), f(this, mm, void 0), f(this, hm, void 0), this.gateway = ua(e), h(fm, this, t);
	}
	prepare() {
		m(fm, this) === void 0 && p(gm, this, eh).call(this).catch(() => void 0);
	}
	expire() {
		h(mm, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(gm, this, eh).call(this).catch((e) => m(hm, this) ?? g(e))).guests;
		m(pm, this) ?? h(pm, this, ca(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(pm, this).catch(() => p(gm, this, eh).call(this));
		return !!(m(hm, this) ?? h(hm, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return ca(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(fm, this) ?? (m(hm, this) ?? await p(gm, this, eh).call(this)).api;
		return ca(ua(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: pf(r) }
		}, n).catch(async (e) => {
			if (m(fm, this) !== void 0) throw e;
			this.expire();
			let t = p(gm, this, eh).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new E("failed", "the API has moved", 0) : e;
		});
	}
};
function eh() {
	return m(mm, this) ?? h(mm, this, ca(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(hm, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var th = 1e4, nh = /* @__PURE__ */ new WeakMap(), rh = /* @__PURE__ */ new WeakMap(), ih = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), ah = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), oh = /* @__PURE__ */ new WeakMap(), sh = /* @__PURE__ */ new WeakMap(), ch = /* @__PURE__ */ new WeakMap(), lh = /* @__PURE__ */ new WeakMap(), uh = /* @__PURE__ */ new WeakMap(), dh = /* @__PURE__ */ new WeakSet(), fh = class {
	constructor(e, t, n) {
		v(this, dh), T(this, "gateway", void 0), T(this, "who", void 0), f(this, nh, void 0), f(this, rh, void 0), f(this, ih, void 0), f(this, B, void 0), f(this, ah, void 0), f(this, V, void 0), f(this, oh, void 0), f(this, sh, !1), f(this, ch, !0), f(this, lh, !1), f(this, uh, 0), h(ah, this, new _m(e.gateway, e.api)), this.gateway = m(ah, this).gateway, h(nh, this, e), h(rh, this, t), h(ih, this, n), h(B, this, new nm(m(ah, this)));
	}
	async insist() {
		if (h(ch, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(ah, this).expire(), h(V, this, void 0), clearTimeout(m(oh, this));
	}
	reset() {
		this.expire(), p(dh, this, hh).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(V, this) ?? h(V, this, p(dh, this, mh).call(this, p(dh, this, ph).call(this))), t = await e.catch((e) => new E("failed", `no token: ${String(e)}`, 0));
			if (e === m(V, this) || m(V, this) === void 0 && t instanceof E) {
				if (t instanceof E) throw this.expire(), t;
				return p(dh, this, hh).call(this, m(nh, this).name ?? (t === "\0guest" ? "\0guest" : t ? pp(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(uh, this), i = () => {
			if (this.who === null || r !== m(uh, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(V, this), this.who === hp];
			if (i(), s && !m(B, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(ih, this).call(this) && m(ah, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(nh, this).name ?? "me")}`, l = await (s ? m(B, this).request(e, t, n) : m(ah, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof E)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(V, this) && (h(sh, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && m(B, this).fetchToken();
	}
	get hadGuest() {
		return m(B, this).exists;
	}
	async adoptGuest(e) {
		let t = this.who === hp;
		t && await m(B, this).renew().catch(() => void 0), await m(B, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new E("failed", "the viewer has changed");
		let e = new E("signed-out", "nobody is signed in");
		if (m(nh, this).token) return e;
		let t = m(B, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = m(lh, this) ? uc(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function ph() {
	let e = m(sh, this);
	h(sh, this, !1);
	let t = await la(() => m(nh, this).token?.(e));
	if (t || m(nh, this).name !== void 0 || !m(B, this).possible) return t;
	let { exists: n } = m(B, this);
	return h(lh, this, !1), await m(ah, this).guests(m(ch, this) && !n).catch((e) => (h(lh, this, lc(e.status)), m(lh, this) && !m(nh, this).token && o("warn", uc(this.gateway)), n || e.status !== 404 && g(e))) ? hp : t;
}
function mh(e) {
	let t = () => {
		if (_?.hidden || !m(ih, this).call(this)) return this.expire();
		let t = p(dh, this, ph).call(this);
		t.then(() => {
			e === m(V, this) && (h(V, this, p(dh, this, mh).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(th));
	}, n = (n) => {
		_ && e === m(V, this) && h(oh, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = dp(e) ?? {};
		if (typeof n != "number") return mp;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(mp, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function hh(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(uh, this, (t = m(uh, this), ++t)), this.who = e, m(rh, this).call(this, n);
}
// client/src/video.ts
var gh = 36e5, _h = (e) => ({
	id: e,
	choice: new hd(Math.random),
	count: new df(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), eg = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, tg = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t), ng = (e) => !!_ && !_.hidden && !!e.choice.liked && !e.choice.pending && e.followers.size > 0 && !tg(e);
function rg(e, t, n) {
	let { choice: r, count: i } = e;
	tg(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function ig(e, t, n) {
	e.count.release(), e.since = n, ag(e, t, void 0, n);
}
function ag(e, t, n, r) {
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
function og({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function sg(e, t, n, r, i) {
	let { id: a, choice: o } = e;
	if (e.watched === JSON.stringify(o.watch)) return;
	let s = t.get({
		who: n,
		id: a
	}, i);
	s && o.join(s);
	let { watch: c } = o, l = s && s.at > c.at ? s : c;
	t.set({
		who: n,
		id: a,
		ticket: r
	}, {
		...l,
		lost: c.lost
	}, i), e.watched = JSON.stringify(c);
}
// client/src/viewer.ts
var cg = 20, lg = 200, ug = 6e4, dg = 5e3, fg = 6e5, H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), pg = /* @__PURE__ */ new WeakMap(), mg = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), hg = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), gg = /* @__PURE__ */ new WeakMap(), _g = /* @__PURE__ */ new WeakMap(), e_ = /* @__PURE__ */ new WeakMap(), t_ = /* @__PURE__ */ new WeakMap(), n_ = /* @__PURE__ */ new WeakMap(), r_ = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakSet(), i_ = class {
	constructor(e = {}) {
		v(this, K), T(this, "counter", void 0), f(this, H, void 0), f(this, U, void 0), f(this, pg, void 0), f(this, mg, void 0), f(this, W, void 0), f(this, hg, void 0), f(this, G, /* @__PURE__ */ new Map()), f(this, gg, !1), f(this, _g, void 0), f(this, e_, void 0), f(this, t_, 1e400), f(this, n_, void 0), f(this, r_, void 0), h(H, this, new fh(e, (e) => p(K, this, p_).call(this, e), () => m(G, this).size > 0)), h(U, this, new dm(m(H, this))), h(pg, this, !!e.token || e.name !== void 0), h(mg, this, new ap(m(H, this).gateway)), h(W, this, new tp(m(H, this).gateway, Date.now())), h(hg, this, new cp(m(H, this).gateway)), this.counter = e.counter ?? cc(m(H, this).gateway), (m(pg, this) && m(H, this).hadGuest || m(mg, this).all(Date.now()).length !== 0 || m(hg, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			m(pg, this) && p(K, this, m_).call(this, void 0), p(K, this, f_).call(this);
		});
	}
	like(e) {
		return p(K, this, o_).call(this, e, !0);
	}
	unlike(e) {
		return p(K, this, o_).call(this, e, !1);
	}
	toggle(e) {
		return p(K, this, o_).call(this, e, !m(G, this).get(String(e))?.choice.liked, Date.now() + gh);
	}
	async check(e) {
		let t = [];
		for (let n of lt(ot(e, g), lg)) t.push(...(await m(U, this).check(n, a_.call(p(K, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(U, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, a_.call(p(K, this)));
	}
	async erase() {
		let { who: e } = m(H, this);
		for (let e of m(G, this).values()) e.choice.letGo(), p(K, this, q).call(this, e);
		if (await Promise.all([...m(G, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== m(H, this).who) throw m(H, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(U, this).write("DELETE")
		};
		m(W, this).prune(Date.now());
		for (let e of m(W, this).ids()) p(K, this, s_).call(this, e);
		p(K, this, h_).call(this), p(K, this, e1).call(this, void 0, t), p(K, this, t1).call(this, void 0, t);
	}
	reset() {
		m(H, this).reset(), p(K, this, f_).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {}, ticket: a } = {}) {
		let [o] = ot([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (o === void 0) return () => void 0;
		this.counter.tickets.offer(o, a);
		let [s, c] = [p(K, this, s_).call(this, o), {
			changed: t,
			counts: n,
			live: r
		}], l = (e) => {
			Object.assign(s, e), p(K, this, q).call(this, s);
		};
		s.followers.add(c), m(pg, this) && m(H, this).who === null || s.choice.assume(i.liked), i.total !== void 0 && (s.likes ??= {
			total: i.total,
			stale: !1
		});
		let ee = this.counter.followTotals(n ? o : [], (e) => {
			let t = s.likes;
			t && e.total < t.total && (e.total <= 0 || t.stale) && s.choice.liked && s.choice.hear({}), l({
				likes: e,
				countError: void 0
			});
		}, (e) => l({ countError: e }), { live: r });
		return p(K, this, q).call(this, s), () => {
			ee(), s.followers.delete(c), p(K, this, r1).call(this, Date.now() + cg);
		};
	}
};
function a_() {
	return m(U, this).receipt ?? m(W, this).receipt(Date.now());
}
async function o_(e, t, n) {
	let r = ot([e], g)[0];
	m(H, this).who === null && await m(H, this).insist();
	let { choice: i, count: a, waiters: o } = p(K, this, s_).call(this, r);
	i.unsent && !t && m(H, this).prepareUnlike(), this.counter.tickets.retry(r, "like"), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(K, this, a1).call(this);
	let c = await s;
	return typeof c == "boolean" ? c : g(c);
}
function s_(e) {
	_ && !m(gg, this) && p(K, this, l_).call(this, _);
	let t = m(G, this).get(e);
	if (t) return t;
	let [n, { tickets: r }] = [_h(e), this.counter];
	return n.dropTickets = r.keep(e, () => {
		(!r.lackOf(e, "like") || r.denies(e, "like")) && n.choice.hurry(), p(K, this, q).call(this, n);
	}), m(G, this).set(e, n), p(K, this, c_).call(this, n), n;
}
function c_(e) {
	let { who: t } = m(H, this), n = t === void 0 && !m(pg, this) && m(W, this).get(e.id)?.who === "\0guest";
	{
		let r = m(W, this), i = n ? hp : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && m(hg, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function l_(e) {
	h(gg, this, !0);
	let t = () => c(() => {
		h(_g, this, new BroadcastChannel(`like-button ${m(H, this).gateway}`)), m(_g, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(H, this).who) return n && p(K, this, t1).call(this, t, n);
			n || p(K, this, f_).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(G, this).values()) t.mark(e.liked);
		if (e.hidden) return p(K, this, u_).call(this, !0);
		m(H, this).expire();
		for (let e of m(G, this).values()) e.choice.hurry(), p(K, this, c_).call(this, e);
		p(K, this, t1).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		p(K, this, u_).call(this), m(_g, this)?.close(), h(_g, this, void 0), p(K, this, i1).call(this);
		for (let e of m(G, this).values()) og(e, m(W, this), Date.now());
		for (let { unsent: e } of m(G, this).values()) e && !e.who && m(mg, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(_g, this) || t(), n(), p(K, this, d_).call(this));
	});
}
function u_(e = !1) {
	let { who: t } = m(H, this);
	if (t) {
		m(r_, this)?.call(this);
		for (let [n, r] of m(G, this)) {
			if (!r.choice.pending) continue;
			let i = r.choice.leave(Date.now(), e);
			i && p(K, this, o1).call(this, n, i).catch(() => void 0), sg(r, m(hg, this), t, this.counter.tickets.of(n, "like"), Date.now());
			for (let e of r.choice.watch.lost) p(K, this, e1).call(this, n, { lost: e });
		}
	}
}
function d_() {
	for (let e of m(G, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(K, this, c_).call(this, e), p(K, this, q).call(this, e);
	let { who: e } = m(H, this);
	e && p(K, this, m_).call(this, e), p(K, this, h_).call(this), m(H, this).identify().then(() => m(pg, this) && m(H, this).who && p(K, this, m_).call(this, void 0), () => void 0);
}
function f_() {
	m(H, this).expire(), m(H, this).identify().catch(() => void 0);
}
function p_(e) {
	let { who: t } = m(H, this);
	if (t !== void 0 && p(K, this, e1).call(this), e) {
		m(U, this).forget(), this.counter.tickets.askAgain();
		for (let e of m(G, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(H, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new hd(Math.random), !m(pg, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new df(), tg(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(G, this).values()) p(K, this, c_).call(this, e), p(K, this, q).call(this, e);
	t && (m(pg, this) && p(K, this, m_).call(this, void 0), p(K, this, m_).call(this, t), p(K, this, h_).call(this), t !== "\0guest" && m(hg, this).forget(hp), p(K, this, g_).call(this, t));
}
function m_(e) {
	let t = Date.now();
	for (let n of m(mg, this).all(t).filter(({ who: t }) => t === e)) {
		this.counter.tickets.offer(n.id, n.ticket);
		let e = p(K, this, s_).call(this, n.id);
		n.who !== m(H, this).who && m(mg, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === m(H, this).who), p(K, this, q).call(this, e);
	}
}
function h_() {
	for (let { who: e, id: t, ticket: n } of m(hg, this).contested(Date.now())) e === m(H, this).who && (this.counter.tickets.offer(t, n), p(K, this, q).call(this, p(K, this, s_).call(this, t)));
}
async function g_(e, t = dg) {
	let n = await m(H, this).adoptGuest(async (t, n, r) => {
		if (await ft(), e !== m(H, this).who) throw m(H, this).gone();
		let i = e !== "\0guest" && n || this.counter.tickets.of(t, "like"), a = Date.now();
		_ && !m(gg, this) && p(K, this, l_).call(this, _), h(r_, this, () => {
			h(r_, this, void 0), e === m(H, this).who && m(mg, this).put({
				who: e,
				id: t,
				click: {
					liked: !0,
					at: a,
					until: Date.now() + 36e5
				},
				ticket: i
			}) && (r().catch(() => void 0), p(K, this, m_).call(this, e));
		});
		let o = await p(K, this, __).call(this, t, i).catch((e) => e);
		return (typeof o == "boolean" || o.kind === "refused" || o.status === 429) && h(r_, this, void 0), typeof o == "boolean" ? o : g(o);
	}).catch((e) => e);
	e === m(H, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && p(K, this, m_).call(this, hp) : setTimeout(() => void p(K, this, g_).call(this, e, Math.min(2 * t, fg)), Math.max(n.retryAfter, t)));
}
async function __(e, t) {
	let n = await m(U, this).write("PUT", e, t).catch((e) => e.status === 404 || i(e) ? void 0 : g(e));
	if (!n) return !1;
	p(K, this, e1).call(this, e, { receipt: n }), p(K, this, t1).call(this, e, { receipt: n });
	let { liked: r } = await m(U, this).check([e], n);
	return r.includes(e) || g(new E("refused", "the viewer may be at a limit", fg));
}
function e1(e, t) {
	m(_g, this)?.postMessage({
		who: m(H, this).who,
		id: e,
		news: t
	});
}
function t1(e, t) {
	t.receipt && m(U, this).keep(t.receipt);
	for (let [n, r] of m(G, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? rg(r, m(W, this), m(H, this).who) : i && r.count.hold(void 0), r.choice.hear(t), p(K, this, q).call(this, r);
	}
}
function q(e) {
	let [{ choice: t, count: n }, { who: r }, a] = [
		e,
		m(H, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, a), ag(e, m(W, this), r, a);
	let { tickets: o } = this.counter;
	r && sg(e, m(hg, this), r, o.of(e.id, "like"), a), function(e, t, n, r) {
		let i = e.choice.unsent;
		(i !== e.unsent?.click || i && (n !== e.unsent?.who || r !== e.unsent?.ticket)) && (e.unsent && t.remove(e.unsent), e.unsent = i && {
			who: n,
			id: e.id,
			click: i,
			ticket: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, m(mg, this), m(pg, this) ? r ?? void 0 : hp, o.of(e.id, "like")), p(K, this, r1).call(this, Math.max(a + cg, Math.min(t.due, t.slowAt, eg(e)))), ng(e) && (m(n_, this) ?? h(n_, this, setTimeout(() => p(K, this, n1).call(this), ug))), function(e, t, n) {
		let { choice: r, count: a, likes: o, countError: s, followers: c, presumed: l } = e, { liked: ee, pending: te, delayed: u, clickError: ne, readError: re } = r;
		if (!te) for (let t of e.waiters.splice(0)) t(ne ?? !!ee);
		let d = a.shown(l && !te ? l.liked : ee), ie = n ?? [
			ne,
			!t && re,
			s
		].find((e) => !!e && !i(e)), ae = {
			liked: ee,
			total: d,
			stale: !!o && (o.stale || !!s),
			pending: te,
			delayed: u,
			signedOut: t,
			error: ie
		};
		for (let e of [...c]) Object.entries(ae).every(([t, n]) => e.last?.[t] === n) || (e.last = ae, queueMicrotask(() => c.has(e) && e.changed(ae)));
	}(e, r === null, o.errorOf(e.id, "like", "see"));
}
function n1() {
	h(n_, this, void 0);
	for (let e of [...m(G, this).values()].filter(ng)) e.count.mark(!0), e.choice.hear({}), p(K, this, q).call(this, e);
}
function r1(e) {
	e >= m(t_, this) || (p(K, this, i1).call(this), h(t_, this, e), h(e_, this, setTimeout(() => p(K, this, a1).call(this), e - Date.now())));
}
function i1() {
	clearTimeout(m(e_, this)), h(t_, this, 1e400);
}
function a1() {
	p(K, this, i1).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(G, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			r.dropTickets(), m(G, this).delete(n);
			continue;
		}
		e >= eg(r) && p(K, this, s1).call(this, r);
		let s = i.next(e);
		s && "write" in s ? p(K, this, o1).call(this, n, s.write).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(K, this, e1).call(this, n, t), _ && i.delayed && i.unsent && o("warn", e.message), p(K, this, q).call(this, r);
		}) : s && t.set(s.after, (t.get(s.after) ?? /* @__PURE__ */ new Map()).set(n, s)), p(K, this, q).call(this, r);
	}
	for (let [e, n] of t) for (let t of lt([...n.keys()], lg)) p(K, this, c1).call(this, t, n, e);
}
async function o1(e, { liked: t, until: n }) {
	if (!t) return m(U, this).write("DELETE", e);
	let { tickets: r } = this.counter;
	return r.spend(e, "like", (t) => m(U, this).write("PUT", e, t), !!(n ?? r.renewal));
}
async function s1(e) {
	let { id: t, choice: n, count: r } = e;
	if (tg(e) && r.agrees(n.liked)) return ig(e, m(W, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(U, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === m(U, this).receipt;
	o && s && ig(e, m(W, this), Date.now()), p(K, this, q).call(this, e);
}
async function c1(e, t, n) {
	let r = Date.now(), i = await m(U, this).check(e, n).catch((e) => e), a = !!n && m(U, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof E ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = m(G, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), p(K, this, q).call(this, o), c.held?.others === void 0 && eg(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var l1 = globalThis, u1 = l1[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function d1(e) {
	let t = ua(c(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = u1.get(t) ?? new i_({ gateway: t });
	return u1.set(t, n), n;
}
// client/src/message.ts
var f1 = "[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}", p1 = 1e4, m1 = 4, h1 = /* @__PURE__ */ new WeakMap(), g1 = /* @__PURE__ */ new WeakMap(), _1 = /* @__PURE__ */ new WeakMap(), e0 = /* @__PURE__ */ new WeakMap(), t0 = /* @__PURE__ */ new WeakSet(), n0 = class {
	constructor(e) {
		v(this, t0), T(this, "region", u("div", "status")), f(this, h1, u("span", "message")), f(this, g1, void 0), f(this, _1, void 0), f(this, e0, 0), h(g1, this, e), this.region.setAttribute("role", "status"), this.region.append(m(h1, this));
	}
	say(e) {
		if (clearTimeout(m(_1, this)), m(e0, this) && cancelAnimationFrame(m(e0, this)), m(h1, this).textContent = "", !e) return m(h1, this).removeAttribute("popover");
		h(_1, this, setTimeout(() => this.say(""), p1)), "showPopover" in m(h1, this) && getComputedStyle(m(h1, this)).position === "fixed" && p(t0, this, r0).call(this), m(h1, this).textContent = e;
	}
};
function r0() {
	let e = m(h1, this);
	if (h(e0, this, requestAnimationFrame(() => p(t0, this, r0).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(g1, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - m1);
	e.style.setProperty("--x", `${Math.max(m1, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var i0 = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}" + f1 + "@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", a0 = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like.",
	ticket: "Reload the page to like."
}, o0 = /* @__PURE__ */ new Set(), s0, c0 = /* @__PURE__ */ new WeakMap(), l0 = /* @__PURE__ */ new WeakMap(), u0 = /* @__PURE__ */ new WeakMap(), d0 = /* @__PURE__ */ new WeakMap(), f0 = /* @__PURE__ */ new WeakMap(), p0 = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), m0 = /* @__PURE__ */ new WeakMap(), h0 = /* @__PURE__ */ new WeakMap(), g0 = /* @__PURE__ */ new WeakMap(), _0 = /* @__PURE__ */ new WeakMap(), ev = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakSet(), tv = class extends fc {
	constructor(...e) {
		super(...e), v(this, Y), f(this, c0, void 0), f(this, l0, void 0), f(this, u0, {}), f(this, d0, {}), f(this, f0, !1), f(this, p0, {}), f(this, J, {}), f(this, m0, !1), f(this, h0, !1), f(this, g0, void 0), f(this, _0, void 0), f(this, ev, void 0);
	}
	static get viewer() {
		return s0;
	}
	static set viewer(e) {
		s0 = e;
		for (let e of o0) p(Y, e, iv).call(e);
	}
	get viewer() {
		return m(c0, this) ? m(c0, this) : s0 && !((e) => [...u1.values()].includes(e))(s0) || this.gateway === null ? s0 : d1(this.gateway);
	}
	set viewer(e) {
		e !== m(c0, this) && (h(c0, this, e), p(Y, this, iv).call(this));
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
		re(this, [
			"video",
			"ticket",
			"gateway",
			"viewer",
			"disabled"
		]), m(l0, this) ?? h(l0, this, p(Y, this, nv).call(this)), o0.add(this), p(Y, this, av).call(this);
	}
	disconnectedCallback() {
		o0.delete(this), p(Y, this, iv).call(this);
	}
	formDisabledCallback() {
		m(l0, this) && (m(l0, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		m(m0, this) || (e === "disabled" && !ie(n) && (this.disabled = !1), e === "pressed" && (m(d0, this).liked = h(f0, this, ie(n))), e === "total" && (m(d0, this).total = oe(n)), p(Y, this, iv).call(this));
	}
	focus(e) {
		m(l0, this)?.button.focus(e);
	}
};
function nv() {
	let e = u("button", "button"), t = {
		button: e,
		heart: ne(),
		label: u("span", "label"),
		count: u("span", "count"),
		message: new n0(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => p(Y, this, cv).call(this, e), l(this, i0, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || p(Y, this, cv).call(this, t);
	}), t;
}
function rv() {
	let { button: e, label: t } = m(l0, this);
	t.textContent = this.getAttribute("label") || "Like", d(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function iv() {
	m(h0, this) || (h(h0, this, !0), queueMicrotask(() => {
		h(h0, this, !1), p(Y, this, av).call(this);
	}));
}
function av() {
	let e = m(_0, this);
	if (m(ev, this)?.call(this), h(_0, this, h(ev, this, void 0)), !o0.has(this)) return e && h(p0, this, {
		liked: m(J, this).liked,
		total: m(J, this).total
	}), e?.();
	let [t, n, r, i] = [
		this.videoId,
		this.viewer,
		m(u0, this),
		ov.call(p(Y, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(d0, this) : {
		...m(p0, this),
		...m(d0, this)
	};
	m(d0, this).total !== void 0 && (o.liked ??= m(f0, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(J, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p(Y, this, dv).call(this, ""), h(u0, this, {
		id: t,
		viewer: n
	}), h(p0, this, o), h(d0, this, {}), p(Y, this, rv).call(this), this.formDisabledCallback(), p(Y, this, sv).call(this, s ? m(J, this) : o), t !== void 0 && n && (h(_0, this, n.follow(t, (e) => p(Y, this, sv).call(this, e), {
		count: i,
		live: !ae(this, "live"),
		initial: o,
		ticket: this.ticket
	})), i && h(ev, this, de(this, () => n.counter.prefer(t)))), e?.();
}
function ov() {
	return !ae(this, "count");
}
function sv(e) {
	let { liked: t, total: n, stale: r, pending: a, delayed: o, signedOut: s, error: c } = e, { button: l, heart: ee, count: te } = m(l0, this), u = m(J, this);
	h(J, this, e), d(l, "aria-pressed", !!t), d(ee, "fill", t ? "currentColor" : "none"), te.textContent = ov.call(p(Y, this)) ? ce(this, n) : "", h(m0, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: a,
		delayed: o,
		stale: r,
		"signed-out": s
	})) d(this, e, n ? "" : null);
	d(this, "error", c?.message), fe(this, c, u.error), this.hasAttribute("tabindex") || (this.tabIndex = 0), h(m0, this, !1);
	let ne = !t != !u.liked;
	(ne || !o != !u.delayed || i(c) !== i(u.error) && (o || !c)) && p(Y, this, lv).call(this), ne && u.pending && !a && c && "kind" in c && p(Y, this, dv).call(this, p(Y, this, uv).call(this, c.kind)), c && c.message !== u.error?.message && pe(this, c);
}
function cv(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), m(h0, this) && p(Y, this, av).call(this);
	let { id: t, viewer: n } = m(u0, this);
	if (p(Y, this, lv).call(this), t === void 0 || !n) return p(Y, this, sv).call(this, {
		...m(J, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(g0, this)?.id !== t || m(g0, this).ended) && h(g0, this, {
		id: t,
		before: m(J, this).liked
	});
	let r = m(g0, this);
	h(p0, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === this.videoId && (n !== "signed-out" || this.dispatchEvent(new CustomEvent("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && o("warn", i), n === "failed" && m(J, this).signedOut && pe(this, e), p(Y, this, dv).call(this, p(Y, this, uv).call(this, n)));
	});
}
function lv() {
	let { delayed: e, error: t } = m(J, this), n = i(t) && !m(u0, this).viewer?.counter.tickets.renewal;
	p(Y, this, dv).call(this, e ? p(Y, this, uv).call(this, n ? "ticket" : "delayed") : "");
}
function uv(e) {
	return this.getAttribute(`${e}-text`) ?? a0[e];
}
function dv(e) {
	m(l0, this).message.say(e);
}
T(tv, "observedAttributes", [
	"video",
	"ticket",
	"gateway",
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
	"needs-ticket",
	"error",
	"disabled",
	"tabindex"
]), T(tv, "formAssociated", !0);
// client/src/button.ts
var fv = e("like-button", tv), 
// client/src/taps.ts
pv = 1e3, mv = 3e3, hv = 3e3, gv = {
	first: 500,
	last: 15e3
}, _v = /* @__PURE__ */ new WeakMap(), ey = /* @__PURE__ */ new WeakMap(), ty = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), ny = /* @__PURE__ */ new WeakMap(), ry = /* @__PURE__ */ new WeakMap(), iy = /* @__PURE__ */ new WeakMap(), ay = /* @__PURE__ */ new WeakMap(), oy = /* @__PURE__ */ new WeakSet(), sy = class {
	constructor(e, t) {
		v(this, oy), f(this, _v, void 0), f(this, ey, void 0), f(this, ty, 0), f(this, X, []), f(this, ny, 0), f(this, ry, 0), f(this, iy, 0), f(this, ay, 1e400), T(this, "delayed", !1), T(this, "error", void 0), h(_v, this, e), h(ey, this, t);
	}
	get waiting() {
		return m(X, this).reduce((e, { parcel: t }) => e + t.count, m(ty, this));
	}
	get due() {
		return this.waiting === 0 ? 1e400 : Math.min(cy.call(p(oy, this)) ? 1e400 : m(ny, this), this.delayed ? 1e400 : m(ay, this));
	}
	tap(e) {
		var t, n;
		return this.error = this.waiting < 3e3 ? void 0 : new E("failed", `${mv} hearts wait already`), !this.error && (h(ty, this, (t = m(ty, this), n = t++, t)), n === 0 && m(iy, this) === 0 && h(ny, this, Math.max(m(ry, this), e + pv)), !0);
	}
	hurry() {
		m(iy, this) > 0 && h(ny, this, m(ry, this));
	}
	next(e) {
		if (e >= m(ay, this) && (this.delayed = !0), !(cy.call(p(oy, this)) || e < m(ny, this))) return p(oy, this, dy).call(this, e), m(X, this).length === 0 && m(ty, this) > 0 && p(oy, this, ly).call(this), m(X, this)[0] && p(oy, this, uy).call(this, m(X, this)[0], e);
	}
	leave(e) {
		for (p(oy, this, dy).call(this, e); m(ty, this) > 0;) p(oy, this, ly).call(this);
		return m(X, this).filter(({ underWay: e }) => !e).map((t) => p(oy, this, uy).call(this, t, e));
	}
	answered(e, t, n, r) {
		var a, o;
		let s = m(X, this).find((t) => t.parcel === e);
		s.underWay = !1, t?.retryAfter === void 0 ? (h(iy, this, 0), this.delayed = !1, h(ay, this, 1e400), h(X, this, m(X, this).filter((e) => e !== s)), this.error = t ?? this.error) : (t.status !== 429 && !i(t) && (s.doubted = Math.min(s.doubted, n)), i(t) || (this.delayed = !0), h(ry, this, r + t.retryAfter), h(ny, this, r + Math.max(t.retryAfter, Math.min(gv.first * 2 ** (h(iy, this, (a = m(iy, this), o = a++, a)), o), gv.last)) * (1 + m(_v, this).call(this) / 2)));
	}
};
function cy() {
	return m(X, this).some(({ underWay: e }) => e);
}
function ly() {
	let e = Math.min(m(ty, this), 50);
	h(ty, this, m(ty, this) - e), m(X, this).push({
		parcel: {
			count: e,
			key: m(ey, this).call(this)
		},
		underWay: !1,
		doubted: 1e400
	});
}
function uy(e, t) {
	return e.underWay = !0, h(ay, this, Math.min(m(ay, this), t + hv)), e.parcel;
}
function dy(e) {
	let t = m(X, this).filter(({ underWay: t, doubted: n }) => t || e < n + 48e4);
	t.length !== m(X, this).length && (h(X, this, t), this.error = new E("failed", "some hearts could not be confirmed, and may not count"), this.waiting > 0 || (h(iy, this, 0), this.delayed = !1, h(ay, this, 1e400)));
}
// client/src/hearts.ts
var fy = 1e4, py = () => globalThis.navigator?.onLine === !1, Z = /* @__PURE__ */ new WeakMap(), my = /* @__PURE__ */ new WeakMap(), hy = /* @__PURE__ */ new WeakMap(), gy = /* @__PURE__ */ new WeakMap(), _y = /* @__PURE__ */ new WeakMap(), e2 = /* @__PURE__ */ new WeakMap(), t2 = /* @__PURE__ */ new WeakMap(), n2 = /* @__PURE__ */ new WeakMap(), r2 = /* @__PURE__ */ new WeakMap(), i2 = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), a2 = class {
	constructor(e, { gateway: t, api: n, counter: r, ticket: i } = {}) {
		v(this, Q), T(this, "counter", void 0), f(this, Z, void 0), f(this, my, void 0), f(this, hy, new sy(Math.random, fa)), f(this, gy, /* @__PURE__ */ new Set()), f(this, _y, void 0), f(this, e2, void 0), f(this, t2, -1e400), f(this, n2, 0), f(this, r2, void 0), f(this, i2, void 0), h(Z, this, ot([e], g)[0]), h(my, this, new _m(t, n)), m(my, this).prepare(), this.counter = r ?? cc(m(my, this).gateway), this.counter.tickets.offer(m(Z, this), i);
	}
	tap() {
		m(hy, this).waiting === 0 && this.counter.tickets.retry(m(Z, this), "hearts");
		let e = m(hy, this).tap(Date.now());
		return e && m(_y, this) && h(t2, this, o2.call(p(Q, this)) + 1), p(Q, this, s2).call(this), e;
	}
	follow(e) {
		let t = { changed: e };
		m(gy, this).add(t);
		let n = (e, t) => {
			h(_y, this, e), h(e2, this, t), p(Q, this, s2).call(this);
		}, r = this.counter.followTotals(m(Z, this), n, (e) => n(m(_y, this), e)), i = this.counter.tickets.keep(m(Z, this), () => p(Q, this, u2).call(this));
		return p(Q, this, u2).call(this), () => {
			r(), i(), m(gy, this).delete(t);
		};
	}
};
function o2() {
	return m(_y, this) && Math.max(m(_y, this).total, m(t2, this));
}
function s2() {
	let [e, t] = [m(hy, this), Date.now()], n = e.next(t);
	n && p(Q, this, c2).call(this, n), e.waiting > 0 ? m(i2, this) ?? h(i2, this, p(Q, this, l2).call(this)) : (m(i2, this)?.call(this), h(i2, this, void 0), (t >= m(n2, this) || e.error) && h(t2, this, -1e400)), clearTimeout(m(r2, this));
	let r = e.waiting === 0 && m(t2, this) > -1e400 ? m(n2, this) : e.due;
	r < 1e400 && h(r2, this, setTimeout(() => p(Q, this, s2).call(this), r - t)), p(Q, this, u2).call(this);
}
async function c2(e) {
	let [t, n, r] = [
		m(Z, this),
		Date.now(),
		py()
	], a = await this.counter.tickets.spend(t, "hearts", async (n) => {
		let { stored: r } = await m(my, this).send("POST", "/likes", void 0, { likes: [{
			video: t,
			...e,
			ticket: n
		}] }).catch((e) => g(!n && e.status === 401 ? new E("ticket", "none allows hearts") : e));
		if (!r) throw new E("failed", "the answer is not that of the API", 0);
	}, !0).then(() => void 0, (e) => e);
	a ? _ && a.retryAfter !== void 0 && !i(a) && o("warn", a.message) : h(n2, this, Date.now() + fy), m(hy, this).answered(e, a, r && py() ? 1e400 : n, Date.now()), p(Q, this, s2).call(this);
}
function l2() {
	let { tickets: e } = this.counter, t = () => {
		m(hy, this).hurry(), p(Q, this, s2).call(this);
	}, n = () => {
		for (let e of m(hy, this).leave(Date.now())) p(Q, this, c2).call(this, e);
	}, r = e.keep(m(Z, this), () => (!e.lackOf(m(Z, this), "hearts") || e.denies(m(Z, this), "hearts")) && t()), i = new AbortController();
	return _ && (addEventListener("online", t, i), addEventListener("pagehide", n, i), _.addEventListener("visibilitychange", () => _.hidden ? n() : t(), i)), () => {
		r(), i.abort();
	};
}
function u2() {
	let { waiting: e, delayed: t } = m(hy, this), n = this.counter.tickets.errorOf(m(Z, this), "hearts", "see") ?? [m(hy, this).error, m(e2, this)].find((e) => e && !i(e)), r = {
		total: o2.call(p(Q, this)),
		stale: !!m(_y, this) && (m(_y, this).stale || !!m(e2, this)),
		pending: e > 0,
		delayed: t,
		error: n
	}, a = JSON.stringify({
		...r,
		error: n?.message
	});
	for (let e of m(gy, this)) e.last !== a && (e.last = a, queueMicrotask(() => m(gy, this).has(e) && e.changed(r)));
}
var d2 = 24, f2 = 6, p2 = 900, m2 = /* @__PURE__ */ new WeakSet(), h2 = class {
	constructor() {
		v(this, m2), T(this, "region", u("span", "rising"));
	}
	add(e, t) {
		if (document.hidden || !globalThis.matchMedia?.("(prefers-reduced-motion:no-preference)").matches) return;
		let n = d2 - this.region.childElementCount - (t ? 0 : f2);
		for (let r = Math.min(e, f2, n); r > 0; r--) p(m2, this, g2).call(this, t, t || e === 1 ? 0 : p2 * Math.random());
	}
};
function g2(e, t) {
	let n = ne();
	n.setAttribute("part", "rising-heart");
	let [r, i, a] = [
		2 * Math.random() - 1,
		e ? 1.15 : .65 + .3 * Math.random(),
		6 + 2 * Math.random()
	], o = (e, t, n) => `translate(${r * e}em,${-a * t}em) rotate(${r * e * 14}deg) scale(${i * n})`;
	e || (n.style.filter = `hue-rotate(${Math.round(80 * Math.random() - 45)}deg) brightness(1.2)`), this.region.append(n);
	let s = n.animate([
		{
			transform: o(0, 0, .3),
			opacity: 0
		},
		{
			transform: o(.7, .16, 1),
			opacity: 1,
			offset: .12
		},
		{
			transform: o(1.3, .62, 1),
			opacity: .85,
			offset: .58
		},
		{
			transform: o(.7, 1, .85),
			opacity: 0
		}
	], {
		duration: 1800 + 600 * Math.random(),
		delay: t
	});
	s.onfinish = s.oncancel = () => n.remove();
}
// client/src/like-hearts-element.ts
var _2, e4 = ":host{position:relative;display:inline-flex;align-items:center}:host([hidden]),[part=message]:empty{display:none!important}button{display:grid;place-items:center;flex:none;width:max(44px,2.75em);height:max(44px,2.75em);padding:0;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation;-webkit-tap-highlight-color:#0000}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.5em;height:1.5em;color:var(--like-color,#d6336c);fill:currentColor;stroke:none}[part=count]{margin-inline:.6em .3em;font-variant-numeric:tabular-nums;white-space:nowrap;-webkit-user-select:none;user-select:none}:host([stale]) [part=count]{opacity:.6}[part=rising]{position:relative;z-index:1;width:1.5em;height:1.5em;margin-inline-end:1.5em;flex:none;pointer-events:none}[part=rising] svg{position:absolute;inset:0;width:100%;height:100%;opacity:0;stroke:#fffc;stroke-width:1}" + f1 + "@media(prefers-reduced-motion:no-preference){button svg{transition:scale .15s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){svg{color:Highlight}}", t4 = {
	delayed: "Not sent yet. Your hearts will be sent later.",
	failed: "Some hearts were not saved.",
	ticket: "Reload the page to send hearts."
}, n4 = /* @__PURE__ */ new WeakMap(), r4 = /* @__PURE__ */ new WeakMap(), i4 = /* @__PURE__ */ new WeakMap(), a4 = /* @__PURE__ */ new WeakMap(), o4 = /* @__PURE__ */ new WeakMap(), s4 = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), c4 = class extends fc {
	constructor(...e) {
		super(...e), v(this, $), f(this, n4, void 0), f(this, r4, {}), f(this, i4, {}), f(this, a4, 0), f(this, o4, !1), f(this, s4, void 0);
	}
	connectedCallback() {
		re(this, [
			"video",
			"ticket",
			"gateway"
		]), m(n4, this) ?? h(n4, this, p($, this, l4).call(this)), p($, this, d4).call(this);
	}
	disconnectedCallback() {
		p($, this, u4).call(this);
	}
	attributeChangedCallback() {
		m(n4, this) && p($, this, u4).call(this);
	}
};
function l4() {
	let e = {
		button: u("button", "button"),
		count: u("span", "count"),
		rising: new h2()
	}, t = new n0(e.button);
	return e.count.id = "count", e.button.setAttribute("aria-describedby", "count"), e.button.append(ne()), e.button.onclick = () => p($, this, p4).call(this), l(this, e4, e.button, e.count, e.rising.region, t.region), {
		...e,
		message: t
	};
}
function u4() {
	m(o4, this) || (h(o4, this, !0), queueMicrotask(() => {
		h(o4, this, !1), p($, this, d4).call(this);
	}));
}
function d4() {
	let e = m(s4, this);
	h(s4, this, void 0), this.isConnected && p($, this, f4).call(this), e?.();
}
function f4() {
	let { button: e, message: t } = m(n4, this);
	e.disabled = ie(this.getAttribute("disabled")), e.setAttribute("aria-label", `${this.getAttribute("label") || "Send a heart"} ${this.getAttribute("subject") ?? ""}`.trim());
	let [n, r] = [this.videoId, this.gateway ?? _2.defaultGateway];
	if (n !== m(r4, this).id || r !== m(r4, this).gateway) {
		h(r4, this, {
			id: n,
			gateway: r
		}), p($, this, m4).call(this, {}), t.say("");
		try {
			n !== void 0 && (m(r4, this).hearts = new a2(n, { gateway: r }));
		} catch (e) {
			p($, this, m4).call(this, { error: e });
		}
	}
	p($, this, m4).call(this, m(i4, this));
	let { hearts: i } = m(r4, this);
	if (!i) return;
	i.counter.setTicket(n, this.ticket);
	let a = [i.follow((e) => p($, this, m4).call(this, e)), i.counter.prefer(n)];
	h(s4, this, () => a.forEach((e) => e()));
}
function p4() {
	var e;
	if (m(o4, this) && p($, this, d4).call(this), !m(r4, this).hearts?.tap()) return p($, this, h4).call(this, "failed");
	h(a4, this, (e = m(a4, this), ++e)), m(n4, this).rising.add(1, !0);
}
function m4(e) {
	let [{ total: t, stale: n, pending: r, delayed: a, error: o }, s] = [e, m(i4, this)], { count: c, rising: l } = m(n4, this);
	h(i4, this, e), c.textContent = ce(this, t), t !== void 0 && s.total !== void 0 && l.add(t - s.total - m(a4, this), !1), h(a4, this, 0);
	for (let [e, t] of Object.entries({
		pending: r,
		delayed: a,
		stale: n
	})) d(this, e, t ? "" : null);
	d(this, "error", o?.message), fe(this, o, s.error);
	let ee = o && o.message !== s.error?.message, te = i(o) && !(r && m(r4, this).hearts?.counter.tickets.renewal);
	s.pending && !r && o && "kind" in o ? p($, this, h4).call(this, te ? "ticket" : "failed") : (!a != !s.delayed || a && ee || s.error && !o) && p($, this, h4).call(this, a ? te ? "ticket" : "delayed" : void 0), ee && pe(this, o);
}
function h4(e) {
	m(n4, this).message.say(e ? this.getAttribute(`${e}-text`) ?? t4[e] : "");
}
_2 = c4, T(c4, "observedAttributes", [
	"video",
	"ticket",
	"gateway",
	"label",
	"subject",
	"compact",
	"lang",
	"disabled"
]), T(c4, "defaultGateway", "");
// client/src/embed-button.ts
var g4 = import.meta.url, _4 = new URL(".", g4).href;
fv.viewer ??= d1(_4), c4.defaultGateway = _4, e("like-hearts", c4);
export { a2 as Hearts, fv as LikeButtonElement, E as LikeError, i_ as Viewer, sl as renewTickets };
