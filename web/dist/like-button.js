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
function w(e, t, n) {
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
var T = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), w(this, "kind", void 0), w(this, "retryAfter", void 0), w(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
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
		super(), v(this, cn), w(this, "readyState", 0), w(this, "onerror", void 0), f(this, sn, new AbortController());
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
		v(this, cr), w(this, "works", !1), f(this, er, void 0), f(this, tr, void 0), f(this, nr, new nt()), f(this, rr, !1), f(this, ir, void 0), f(this, ar, 1e400), f(this, or, void 0), f(this, sr, void 0), f(this, lr, () => {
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
		throw new T("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow ${n}`, 0);
	}
	let { ok: a, status: o } = i, s = await i.json().catch(() => void 0);
	if (a && s) return s;
	let c = o >= 400 && o < 500 && o !== 408 && o !== 429;
	throw new T(s?.refused ? "ticket" : "failed", s?.detail ?? `unexpected answer with status ${o}`, c ? void 0 : _e(i), o);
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
	like: /^[\dl]/,
	hearts: /^h/
}, ha = (e, t) => ma[t].test(e), ga = (e) => /^[a-z]?\d{1,20}\.[^\s,<]{1,64}$/.test(e), _a = (e) => 1e3 * Number(/\d+/.exec(e)) || 1e400, eo = /* @__PURE__ */ new WeakMap(), to = /* @__PURE__ */ new WeakSet(), no = class {
	constructor() {
		v(this, to), w(this, "videos", /* @__PURE__ */ new Map()), f(this, eo, /* @__PURE__ */ new Set()), w(this, "supplied", /* @__PURE__ */ new Set()), w(this, "renewal", void 0);
	}
	askAgain() {
		for (let { needs: e } of this.videos.values()) for (let t of e.values()) t.state === "denied" && (t.state = "unmet");
		this.renewal?.plan();
		for (let e of this.supplied) e();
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
		for (let t of this.supplied) t(e);
	}
	of(e, t) {
		return this.videos.get(e)?.good.find((e) => ha(e, t));
	}
	refuse(e, t, n, r) {
		let i = p(to, this, ro).call(this, e);
		if (i.bad.add(n), i.good = i.good.filter((e) => e !== n), !this.of(e, t) && !i.needs.has(t)) {
			let a = new T("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${r}`, void 0, 403);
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
		throw o && (!r || this.denies(e, t)) ? o : new T("ticket", `video ${JSON.stringify(e)} waits for a new ticket`, 0, 403);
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
		v(this, S), w(this, "tickets", new no()), f(this, so, void 0), f(this, co, void 0), f(this, lo, void 0), f(this, uo, (e) => this.tickets.of(e, "see")), h(so, this, ua(e)), h(co, this, t), h(lo, this, n);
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
var go = 1e3, _o = /* @__PURE__ */ new WeakMap(), es = /* @__PURE__ */ new WeakMap(), ts = /* @__PURE__ */ new WeakMap(), ns = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), rs = /* @__PURE__ */ new WeakSet(), is = class {
	constructor(e) {
		v(this, rs), f(this, _o, void 0), f(this, es, /* @__PURE__ */ new Set()), f(this, ts, new dr({
			wanted: () => m(es, this).size > 0,
			begin: () => p(rs, this, as).call(this),
			end: () => p(rs, this, os).call(this),
			url: () => m(_o, this).url,
			events: {
				feed_state: ({ stale: e }) => p(rs, this, ls).call(this, e),
				trending: (e) => p(rs, this, cs).call(this, e)
			},
			silent: () => p(rs, this, ls).call(this, !0),
			poll: () => void p(rs, this, ss).call(this),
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
function as() {
	m(ts, this).opened || m(ts, this).pollLater(m(ts, this).open() ? go : 0);
}
function os() {
	m(es, this).size === 0 && h(C, this, void 0);
}
async function ss() {
	if (m(ts, this).works && m(C, this) || m(ns, this).waits) return;
	let e = m(C, this);
	try {
		let t = await m(_o, this).request();
		m(ns, this).worked(), m(ts, this).opened && (!m(ts, this).works || m(C, this) === e) && p(rs, this, us).call(this, t);
	} catch (e) {
		m(ns, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), m(ts, this).works || p(rs, this, ls).call(this, !0);
	}
}
function cs(e) {
	p(rs, this, us).call(this, aa(e));
}
function ls(e) {
	m(C, this) && p(rs, this, us).call(this, {
		...m(C, this),
		stale: e
	});
}
function us({ now: e, last: t, stale: n }) {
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
}, fs = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), ps = /* @__PURE__ */ new WeakMap(), ms = /* @__PURE__ */ new WeakMap(), hs = class extends si {
	constructor(...e) {
		super(...e), f(this, ps, -1e400), f(this, ms, void 0);
	}
	fresh(e, t) {
		!e && t && h(ps, this, Math.max(m(ps, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(ps, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(ms, this) ?? h(ms, this, setTimeout(() => {
			h(ms, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(ms, this)), h(ms, this, void 0);
	}
}, 
// client/src/index.ts
gs = (e) => console.error(e), _s = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), ec = /* @__PURE__ */ new WeakMap(), tc = /* @__PURE__ */ new WeakMap(), nc = /* @__PURE__ */ new WeakMap(), rc = /* @__PURE__ */ new WeakMap(), ic = /* @__PURE__ */ new WeakSet(), ac = class extends fo {
	constructor(...e) {
		super(...e), v(this, ic), f(this, ec, new hs({
			counts: (e, t) => p(ic, this, oc).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: ds,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, tc, new si({
			counts: (e, t, n) => p(ic, this, sc).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...ds,
				totals: _s
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(nc, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, nc, !0), f(this, rc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = gs) {
		return m(ec, this).follow(e, t, n);
	}
	followTotals(e, t, n = gs, { live: r = !0 } = {}) {
		return m(tc, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(tc, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(ec, this), m(tc, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = m(rc, this).get(n) ?? new is(i);
		return m(rc, this).set(n, a), a.follow(t);
	}
};
async function oc(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(fs)
	};
}
async function sc(e, t, n) {
	try {
		if (m(nc, this)) return _s(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(ic, this, oc).call(this, e, t);
	return h(nc, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, cc = n[Symbol.for("like-counter 3")] ??= /* @__PURE__ */ new Map();
function lc(e) {
	let t = ua(e), n = cc.get(t) ?? new ac(t);
	return cc.set(t, n), n;
}
// client/src/no-gateway.ts
var uc = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), dc = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/video-element.ts
fc = /* @__PURE__ */ new WeakMap(), pc = class extends s {
	constructor(...e) {
		super(...e), f(this, fc, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(fc, this, e), d(this, "video", e);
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
		return e === String(m(fc, this)) ? m(fc, this) ?? e : e;
	}
}, 
// client/src/like-counter-element.ts
mc, hc = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", gc = ({ cause: e, name: t }) => e instanceof Response ? uc(e.status) : t !== "Error", _c = /* @__PURE__ */ new WeakMap(), el = /* @__PURE__ */ new WeakMap(), tl = /* @__PURE__ */ new WeakMap(), nl = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakSet(), r = class extends pc {
	constructor(...e) {
		super(...e), v(this, rl), f(this, _c, void 0), f(this, el, {}), f(this, tl, {}), f(this, nl, void 0);
	}
	connectedCallback() {
		re(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || l(this, hc, ne(), u("span", "count"), document.createElement("i")), p(rl, this, il).call(this);
	}
	disconnectedCallback() {
		m(_c, this)?.call(this), h(_c, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(nl, this, oe(n)), m(_c, this) && (e === "video" || e === "gateway" || e === "live" ? p(rl, this, il).call(this) : e === "ticket" ? p(rl, this, al).call(this) : n !== t && p(rl, this, ol).call(this, m(tl, this)));
	}
};
function il() {
	m(_c, this)?.call(this);
	let e = this.videoId, t = ua(this.gateway ?? mc.gatewayOf(this)), n = lc(t), r = m(el, this);
	h(el, this, {
		id: e,
		counter: n
	}), p(rl, this, al).call(this), r.id !== void 0 && e !== r.id && h(nl, this, void 0), p(rl, this, ol).call(this, e === r.id && n === r.counter ? m(tl, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => p(rl, this, ol).call(this, e), (e) => {
		p(rl, this, ol).call(this, {
			...m(tl, this),
			stale: (m(tl, this).total ?? m(nl, this)) !== void 0,
			error: e
		}), pe(this, e, gc(e) ? dc(t) : void 0);
	}, { live: !ae(this, "live") }), a = e === void 0 ? void 0 : de(this, () => n.prefer(e));
	h(_c, this, () => {
		i(), a?.();
	});
}
function al() {
	queueMicrotask(() => {
		let { id: e, counter: t } = m(el, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function ol(e) {
	fe(this, e.error, m(tl, this).error);
	let { total: t = m(nl, this), stale: n, error: r } = h(tl, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = ce(this, t), a.textContent = t === void 0 ? "" : ` ${p(rl, this, sl).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), d(this, "error", r?.message);
}
function sl(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(se(this)).select(e)}`) ?? t;
}
mc = r, w(r, "observedAttributes", [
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
]), w(r, "gatewayOf", () => "");
// client/src/renewal.ts
function cl(e, t) {
	let { tickets: n } = typeof e == "object" && "tickets" in e ? e : lc(String(e));
	n.renewal = new iu(n, t), n.askAgain();
}
var ll = 50, ul = 3e5, dl = 1e4, fl = {
	first: 1e3,
	last: 6e4
}, pl = /* @__PURE__ */ new WeakMap(), ml = /* @__PURE__ */ new WeakMap(), hl = /* @__PURE__ */ new WeakMap(), gl = /* @__PURE__ */ new WeakMap(), _l = /* @__PURE__ */ new WeakMap(), eu = /* @__PURE__ */ new WeakMap(), tu = /* @__PURE__ */ new WeakMap(), nu = /* @__PURE__ */ new WeakMap(), ru = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakSet(), iu = class {
	constructor(e, t) {
		v(this, E), f(this, pl, void 0), f(this, ml, void 0), f(this, hl, /* @__PURE__ */ new WeakMap()), f(this, gl, .2 + .8 * Math.random()), f(this, _l, 0), f(this, eu, 0), f(this, tu, !1), f(this, nu, !1), f(this, ru, void 0), h(pl, this, e), h(ml, this, t), _ && (_.addEventListener("visibilitychange", () => this.plan()), addEventListener("online", () => {
			h(eu, this, 0);
			for (let t of e.videos.values()) p(E, this, cu).call(this, t).notBefore = 0;
			this.plan();
		}));
	}
	refused(e, t) {
		let n = p(E, this, cu).call(this, e);
		Date.now() - n.answered < dl && !function(e, t) {
			let n = Date.now();
			return !!e && n - t >= fl.first && t < _a(e) && _a(e) < n + fl.first;
		}(t, n.answered) ? p(E, this, du).call(this, n) : n.failures = 0, t && _a(t) < 1e400 && h(_l, this, Math.max(m(_l, this), _a(t))), this.plan();
	}
	plan() {
		m(nu, this) || (h(nu, this, !0), p(E, this, au).call(this, ll));
	}
	async fetch(e) {
		let t = await la(() => m(ml, this).call(this, [...e])).then(hu).catch((e) => {
			o("warn", `like counter: no new tickets: ${String(e)}`);
		});
		return t ? e.map((e) => [t.get(e) || []].flat().map((e) => String(e).trim())) : void 0;
	}
};
function au(e) {
	clearTimeout(m(ru, this)), e < 1e400 && h(ru, this, setTimeout(() => p(E, this, ou).call(this), Math.min(e, fl.last)));
}
function ou() {
	if (h(nu, this, !1), m(tu, this) || m(pl, this).renewal !== this) return;
	let e = Date.now(), t = [...m(pl, this).videos].filter(([, e]) => e.users.size > 0 && !pu(e)), n = t.reduce((e, [, t]) => Math.min(e, p(E, this, su).call(this, t)), 1e400);
	if (n > e) return p(E, this, au).call(this, n - e);
	let r = Math.max(e, m(_l, this)) + ul;
	h(_l, this, 0), p(E, this, lu).call(this, t.filter(([, e]) => fu(e).length > 0 || p(E, this, cu).call(this, e).expiry <= r));
}
function su(e) {
	let [t, { notBefore: n, ahead: r }] = [fu(e), p(E, this, cu).call(this, e)];
	return _?.hidden && t.every((e) => e === "see") ? 1e400 : Math.max(m(eu, this), n, t.length > 0 ? 0 : r);
}
function cu(e) {
	let t = m(hl, this).get(e) ?? {
		expiry: 0,
		ahead: 1e400,
		notBefore: 0,
		answered: -1e400,
		failures: 0
	};
	m(hl, this).set(e, t);
	let n = pa.flatMap((t) => e.good.find((e) => ha(e, t)) ?? []), r = n.length > 0 ? Math.min(...n.map(_a)) : 0;
	if (r === t.expiry) return t;
	let i = r - Date.now();
	return Object.assign(t, {
		expiry: r,
		ahead: i > dl ? r - m(gl, this) * Math.min(i / 4, ul) : 1e400
	});
}
async function lu(e) {
	h(tu, this, !0);
	let t = await this.fetch(e.map(([e]) => e));
	h(eu, this, 0);
	for (let [n, [r, i]] of e.entries()) {
		let e = p(E, this, cu).call(this, i), a = t?.[n];
		p(E, this, uu).call(this, r, i, a) ? Object.assign(e, {
			ahead: 1e400,
			notBefore: 0,
			answered: a.length > 0 ? Date.now() : -1e400
		}) : p(E, this, du).call(this, e), t || h(eu, this, Math.max(m(eu, this), e.notBefore));
	}
	h(tu, this, !1), this.plan();
}
function uu(e, t, n) {
	for (let r of n ?? []) {
		if (m(pl, this).offer(e, r), t.good.includes(r)) for (let e of t.good) mu(r, e) && t.bad.add(e);
		t.good = t.good.filter((e) => !t.bad.has(e));
	}
	let r = !!n?.every(ga);
	for (let e of fu(t)) t.needs.get(e).state = r && !n.some((t) => ha(t, e)) ? "denied" : "unmet";
	return t.needs.size > 0 && m(pl, this).tell(e), r && fu(t).length === 0;
}
function du(e) {
	e.notBefore = Date.now() + Math.min(fl.first * 2 ** e.failures++, fl.last) * (1 + m(gl, this) / 2);
}
var fu = ({ needs: e }) => [...e].flatMap(([e, { state: t }]) => t === "denied" ? [] : [e]), pu = (e) => e.needs.size > 0 && e.good.length + fu(e).length === 0, mu = (e, t) => _a(t) < _a(e) && pa.every((n) => ha(e, n) || !ha(t, n));
function hu(e) {
	if (Object.prototype.toString.call(e) !== "[object Object]") throw Error("the function must return an object with tickets by id");
	return new Map(Object.entries(e));
}
r.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", r);
var gu = 6e4, _u = 5e3, ed = {
	first: 500,
	last: 3e4
}, td = 3e3, nd = 6e4, rd = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), id = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), ad = /* @__PURE__ */ new WeakMap(), od = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), sd = /* @__PURE__ */ new WeakMap(), cd = /* @__PURE__ */ new WeakMap(), ld = /* @__PURE__ */ new WeakMap(), ud = /* @__PURE__ */ new WeakMap(), dd = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), fd = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), pd = /* @__PURE__ */ new WeakMap(), md = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakSet(), hd = class e {
	constructor(e) {
		v(this, F), f(this, rd, void 0), f(this, D, void 0), f(this, O, void 0), f(this, k, 0), f(this, A, "idle"), f(this, id, void 0), f(this, j, void 0), f(this, ad, void 0), f(this, od, void 0), f(this, M, []), f(this, sd, 0), f(this, cd, 0), f(this, ld, !1), f(this, ud, 1e400), f(this, dd, 0), f(this, N, 0), f(this, fd, 0), f(this, P, []), f(this, pd, void 0), f(this, md, void 0), h(rd, this, e);
	}
	get liked() {
		return m(A, this) === "await" ? m(id, this).liked : m(A, this) === "write" ? m(O, this).liked : m(D, this);
	}
	get pending() {
		return m(A, this) !== "idle";
	}
	get unsent() {
		return m(A, this) === "write" && m(O, this).until ? m(O, this) : void 0;
	}
	get trace() {
		return {
			at: m(k, this),
			liked: this.liked,
			receipts: m(M, this),
			unanswered: m(A, this) === "write" || m(A, this) === "await"
		};
	}
	get watch() {
		let e = m(A, this) !== "write" && m(O, this)?.until;
		return {
			at: m(k, this),
			click: e ? m(O, this) : void 0,
			lost: m(P, this)
		};
	}
	get delayed() {
		return m(A, this) === "write" && m(ld, this);
	}
	get slowAt() {
		return m(A, this) === "write" && !m(ld, this) ? m(ud, this) : 1e400;
	}
	get clickError() {
		return m(pd, this);
	}
	get readError() {
		return m(md, this);
	}
	get due() {
		return m(j, this) ? 1e400 : m(A, this) === "await" ? Math.max(m(dd, this), m(id, this).until) : m(A, this) === "write" ? m(sd, this) : m(dd, this);
	}
	busy(e) {
		return this.pending || m(P, this).some(({ until: t }) => e < t + _u);
	}
	assume(e) {
		m(D, this) ?? h(D, this, e);
	}
	press(e, t, n) {
		p(F, this, _d).call(this, {
			liked: e,
			at: Math.max(t, m(k, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		p(F, this, gd).call(this, e.at) && (n && p(F, this, tf).call(this, {
			...e,
			until: t + gu
		}), p(F, this, _d).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && m(A, this) !== "write" && p(F, this, gd).call(this, e)) {
			if (h(k, this, e), h(O, this, void 0), h(pd, this, void 0), h(M, this, [.../* @__PURE__ */ new Set([...m(M, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				h(A, this, "await"), h(id, this, {
					liked: t,
					at: e,
					until: n + _u
				}), p(F, this, tf).call(this, {
					liked: t,
					at: e,
					until: n + gu
				});
			} else h(D, this, t), h(A, this, m(M, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) p(F, this, tf).call(this, e);
		m(A, this) === "write" || e < m(k, this) || (e > m(k, this) && h(O, this, void 0), !t || e === m(k, this) && m(pd, this) || (h(k, this, e), m(O, this) ?? h(O, this, t)));
	}
	leave(e, t = !1) {
		if (m(A, this) !== "write") return;
		let n = m(O, this);
		if (t && m(j, this)?.click === n) return;
		m(j, this) && p(F, this, tf).call(this, {
			...m(j, this).click,
			until: e + gu
		});
		let r = m(P, this).some(({ liked: e }) => e !== n.liked), i = m(N, this) === 0 && e >= m(cd, this);
		if (m(ad, this)?.liked !== n.liked && (r || i)) return p(F, this, tf).call(this, {
			...n,
			until: e + gu
		}), h(ad, this, n), n;
	}
	restored(t) {
		if (m(A, this) === "write" && !t) return this;
		let n = new e(m(rd, this));
		return h(D, n, this.liked), h(M, n, m(M, this)), this.pending && h(A, n, "verify"), n;
	}
	hurry() {
		h(sd, this, m(cd, this));
	}
	letGo() {
		m(O, this) && h(O, this, {
			liked: m(O, this).liked,
			at: m(O, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(od, this, void 0), h(dd, this, 0), t && m(M, this).push(t), n && p(F, this, tf).call(this, n), e && (m(j, this) && m(j, this).click.liked !== e.liked && (m(j, this).crossed = !0), e.at > m(k, this) || e.at === m(k, this) && (e.liked || !m(O, this)?.liked) ? (h(k, this, e.at), h(O, this, e), h(D, this, e.liked), h(pd, this, void 0), h(N, this, 0), m(j, this) || h(A, this, "idle")) : m(O, this) && m(O, this).liked !== e.liked && p(F, this, rf).call(this));
	}
	next(e) {
		var t;
		if (e >= this.slowAt && h(ld, this, !0), !(e < this.due)) return m(A, this) === "write" ? (h(N, this, (t = m(N, this), ++t)), h(ud, this, Math.min(m(ud, this), e + td)), h(ad, this, m(O, this)), h(j, this, {
			click: m(O, this),
			covers: m(M, this).length,
			crossed: !1
		}), { write: m(O, this) }) : (h(dd, this, 1e400), h(od, this, { after: m(M, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: a } = m(j, this), o = n.liked === m(O, this).liked;
		if (h(j, this, void 0), h(ad, this, void 0), h(dd, this, h(fd, this, 0)), typeof e == "string") return h(ld, this, !1), h(ud, this, 1e400), m(M, this).splice(0, r, e), h(D, this, n.liked), o && !a && h(A, this, "verify"), {
			click: o ? m(O, this) : n,
			receipt: e
		};
		let { retryAfter: s = 1e400 } = e;
		i(e) || h(ld, this, !0);
		let c = t + s < (m(O, this).until ?? 0), l = o && !c && (s > nd || m(N, this) >= 5);
		return (c || s <= nd) && (h(cd, this, t + s), h(sd, this, t + (l ? s : p(F, this, af).call(this, m(N, this), s)))), l && (h(ld, this, !1), h(A, this, "idle"), h(O, this, void 0), h(pd, this, e)), s < 1e400 && e.status !== 429 && !i(e) ? { lost: p(F, this, tf).call(this, {
			...n,
			until: t + gu
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(od, this) && (h(od, this, void 0), h(md, this, t instanceof T ? t : void 0), t instanceof T ? p(F, this, nf).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(D, this) ?? h(D, this, t.liked), p(F, this, nf).call(this, 0, r)) : (h(fd, this, 0), m(M, this).shift(), t.abandoned && m(M, this).length === 0 && t.liked !== m(D, this) && h(pd, this, new T("failed", "the click could not be confirmed")), m(M, this).length === 0 ? p(F, this, ef).call(this, t.liked, n, r) : h(dd, this, 0)), !0);
	}
};
function gd(e) {
	return e > m(k, this) || e === m(k, this) && m(A, this) === "await";
}
function _d(e) {
	h(k, this, e.at), h(O, this, e), h(N, this, 0), this.hurry(), p(F, this, rf).call(this);
}
function ef(e, t, n) {
	let r = m(O, this)?.liked === !e;
	h(D, this, e);
	let i = m(P, this).some((n) => n.liked === e && n.at <= m(k, this) && t < n.until + 6e4);
	if (h(P, this, m(P, this).filter(({ until: e }) => t < e)), r && i && (m(N, this) < 5 || n < (m(O, this).until ?? 0))) return h(sd, this, Math.max(m(sd, this), n + p(F, this, af).call(this, m(N, this), 0))), p(F, this, rf).call(this);
	r && !e && this.pending && h(pd, this, new T("refused", "the like was not counted; the viewer may be at a limit")), r || h(N, this, 0), m(P, this).some((t) => t.liked !== e) && h(dd, this, n + _u), h(A, this, "idle");
}
function tf(e) {
	return m(P, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || h(P, this, [...m(P, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function nf(e, t) {
	var n;
	(h(fd, this, (n = m(fd, this), ++n)) >= 5 || e === void 0) && h(A, this, "idle"), e !== void 0 && h(dd, this, t + p(F, this, af).call(this, m(fd, this), Math.min(e, nd)));
}
function rf() {
	m(A, this) !== "write" && h(ud, this, 1e400), h(A, this, "write"), h(od, this, h(pd, this, void 0));
}
function af(e, t) {
	return Math.max(t, Math.min(ed.first * 2 ** (e - 1), ed.last)) * (1 + m(rd, this).call(this) / 2);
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
	if (!t) throw new T("failed", "the function `token` returned something other than a JWT");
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
		if (!om.call(p(z, this)) && !m(R, this).set("secret", fa())) throw new T("failed", "the browser's storage is full");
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
	let n = () => e === "pass" && this.exists, r = async (t, r) => {
		if (n()) return this.request(t, r);
		let { token: i } = p(z, this, sm).call(this, e) ?? g(new T("failed", "another tab has moved the guest", 0));
		return p(z, this, am).call(this, e, i, t, r);
	}, i, a = (e) => r("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...i && { cursor: i }
	})}`);
	for (;;) {
		let { likes: o, cursor: s, stale: c } = await a(p(z, this, sm).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? a() : g(e));
		if (o.length === 0 && c) throw new T("failed", "the guest's likes may be out of date", 0);
		if (o.length === 0) break;
		let l = !1;
		for (let { id: i } of o) {
			let a = async () => (n() || p(z, this, sm).call(this, e)) && r("DELETE", da(i));
			await t(i, a) ? await a() : l = !0;
		}
		if (l && !s) return;
		l && (i = s);
	}
	i || (await r("DELETE", ""), m(R, this).set(e), e === "pass" && m(R, this).set("secret"));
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
// client/src/move.ts
var cm = 5e3, lm = 6e5, um = /* @__PURE__ */ new WeakMap(), dm = /* @__PURE__ */ new WeakMap(), fm = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), pm = /* @__PURE__ */ new WeakMap(), mm = /* @__PURE__ */ new WeakMap(), hm = /* @__PURE__ */ new WeakMap(), gm = /* @__PURE__ */ new WeakMap(), _m = /* @__PURE__ */ new WeakMap(), eh = /* @__PURE__ */ new WeakMap(), th = /* @__PURE__ */ new WeakMap(), nh = /* @__PURE__ */ new WeakMap(), rh = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakSet(), ih = class {
	constructor(e, t, n) {
		v(this, V), f(this, um, void 0), f(this, dm, void 0), f(this, fm, void 0), f(this, B, /* @__PURE__ */ new Map()), f(this, pm, /* @__PURE__ */ new Set()), f(this, mm, /* @__PURE__ */ new Map()), f(this, hm, /* @__PURE__ */ new Set()), f(this, gm, !1), f(this, _m, void 0), f(this, eh, "idle"), f(this, th, cm), f(this, nh, void 0), f(this, rh, (e) => {
			(e === void 0 ? ah.call(p(V, this)).length > 0 : m(B, this).has(e) && p(V, this, oh).call(this, e)) && p(V, this, lh).call(this);
		}), h(um, this, e), h(dm, this, t), h(fm, this, n), t.supplied.add(m(rh, this)), p(V, this, lh).call(this);
	}
	keeps(e) {
		return m(B, this).has(e) && !m(pm, this).has(e);
	}
	unlike(e) {
		let t = e === void 0 ? [...m(B, this).keys()] : [e];
		for (let e of t) m(pm, this).add(e);
		return t.some((e) => m(B, this).has(e)) ? p(V, this, hh).call(this, t) : void 0;
	}
	refresh() {
		m(B, this).size > 0 && p(V, this, lh).call(this);
	}
	end() {
		h(eh, this, "ended"), m(dm, this).supplied.delete(m(rh, this)), clearTimeout(m(nh, this));
	}
};
function ah() {
	return [...m(B, this).keys()].filter((e) => m(dm, this).renewal && !m(mm, this).has(e) && !p(V, this, sh).call(this, e));
}
function oh(e) {
	return [m(mm, this).get(e), m(dm, this).of(e, "like")].find((e) => e && !m(hm, this).has(e));
}
function sh(e) {
	return m(pm, this).has(e) || !!p(V, this, oh).call(this, e);
}
function ch() {
	if (m(eh, this) === "ended") throw m(um, this).gone();
}
async function lh() {
	if (m(eh, this) === "running" && h(eh, this, "outdated"), m(eh, this) !== "idle") return;
	h(eh, this, "running"), clearTimeout(m(nh, this));
	let e = await p(V, this, dh).call(this).catch((e) => e);
	p(V, this, uh).call(this, e || void 0);
}
function uh(e) {
	if (m(eh, this) === "ended") return;
	let t = m(eh, this) === "outdated";
	h(eh, this, "idle"), e?.retryAfter === void 0 ? (e && m(fm, this).passed(), t && p(V, this, lh).call(this)) : (h(nh, this, setTimeout(() => void p(V, this, lh).call(this), Math.max(e.retryAfter, m(th, this)))), h(th, this, Math.min(2 * m(th, this), lm)));
}
async function dh() {
	if (await p(V, this, fh).call(this), m(B, this).size !== 0) {
		for (let e of await m(fm, this).check([...m(B, this).keys()])) m(pm, this).add(e);
		if (await p(V, this, ph).call(this), [...m(B, this).keys()].some((e) => p(V, this, sh).call(this, e)) && await p(V, this, fh).call(this), ah.call(p(V, this)).length > 0) throw new T("failed", "the site has given no valid ticket for a guest's like", 0);
	}
}
async function fh() {
	let e = new Set(m(B, this).keys());
	await m(um, this).adoptGuest((t, n) => (e.delete(t), p(V, this, mh).call(this, t, n))), p(V, this, ch).call(this);
	for (let t of e) p(V, this, _h).call(this, t);
	m(fm, this).passed();
}
async function ph() {
	await ft(), p(V, this, ch).call(this);
	let e = ah.call(p(V, this)), t = e.length > 0 ? await m(dm, this).renewal.fetch(e) : void 0;
	for (let [n, r] of t?.entries() ?? []) {
		let t = r.find((e) => ha(e, "like"));
		r.every(ga) && !(t && m(hm, this).has(t)) && m(mm, this).set(e[n], t);
	}
}
async function mh(e, t) {
	if (m(gm, this) || h(gm, this, await m(um, this).needsTickets()), m(gm, this) && p(V, this, gh).call(this, e, t), await ft(), p(V, this, ch).call(this), m(gm, this) && m(pm, this).has(e)) return p(V, this, _h).call(this, e), !0;
	let n = p(V, this, oh).call(this, e);
	if (m(gm, this) && !n) return !1;
	let r = !m(gm, this) || Date.now() < _a(n), a = m(fm, this).give({
		id: e,
		ticket: n,
		valid: r,
		wanted: () => !m(pm, this).has(e),
		takeBack: t
	}).catch((e) => e);
	h(_m, this, a);
	let o = await a;
	if (o && i(o)) return h(gm, this, !0), m(hm, this).add(n), m(mm, this).get(e) && m(mm, this).delete(e), p(V, this, mh).call(this, e, t);
	if (o && o.status !== 404) throw o;
	return p(V, this, _h).call(this, e), !o;
}
async function hh(e) {
	let t = e.map((e) => m(B, this).get(e));
	await m(_m, this);
	for (let e of t) await e?.();
	p(V, this, ch).call(this), p(V, this, lh).call(this);
}
function gh(e, t) {
	let n = !m(B, this).has(e);
	m(B, this).set(e, t), n && m(fm, this).changed(e);
}
function _h(e) {
	m(B, this).delete(e) && m(fm, this).changed(e);
}
// client/src/pairs.ts
var eg = 36e5, tg = /* @__PURE__ */ new WeakMap(), ng = /* @__PURE__ */ new WeakMap(), rg = class {
	constructor(e) {
		w(this, "receipt", void 0), f(this, tg, void 0), f(this, ng, /* @__PURE__ */ new Map()), h(tg, this, e);
	}
	forget() {
		this.receipt = void 0, m(ng, this).clear();
	}
	abandoned(e, t) {
		return t - (m(ng, this).get(e) ?? t) >= eg;
	}
	async write(e, t, n) {
		let r = e === "PUT" ? t : void 0, { receipt: i } = await m(tg, this).request(e, t ? da(t) + ((e) => e ? `?ticket=${encodeURIComponent(e)}` : "")(r && n) : "", r);
		if (typeof i != "string") throw new T("failed", "the answer of the API has no receipt");
		return this.keep(i);
	}
	keep(e) {
		return m(ng, this).set(e, Date.now()), this.receipt = e;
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
		if (!t) return m(tg, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(tg, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(ng, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(ng, this).get(t) ?? -1e400) < eg) throw new T("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
ig = /* @__PURE__ */ new WeakMap(), ag = /* @__PURE__ */ new WeakMap(), og = /* @__PURE__ */ new WeakMap(), sg = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakSet(), lg = class {
	constructor(e = "", t) {
		v(this, cg), w(this, "gateway", void 0), f(this, ig, void 0), f(this, ag, void 0), f(this, og, void 0), f(this, sg, void 0), this.gateway = ua(e), h(ig, this, t);
	}
	prepare() {
		m(ig, this) === void 0 && p(cg, this, ug).call(this).catch(() => void 0);
	}
	expire() {
		h(og, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(cg, this, ug).call(this).catch((e) => m(sg, this) ?? g(e))).guests;
		m(ag, this) ?? h(ag, this, ca(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(ag, this).catch(() => p(cg, this, ug).call(this));
		return !!(m(sg, this) ?? h(sg, this, t)).guests;
	}
	async tickets() {
		return !!(await p(cg, this, ug).call(this).catch((e) => m(sg, this) ?? (e.retryAfter === void 0 ? void 0 : g(e))))?.tickets;
	}
	async send(e, t, n, r) {
		if (e === "GET") return ca(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(ig, this) ?? (m(sg, this) ?? await p(cg, this, ug).call(this)).api;
		return ca(ua(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: pf(r) }
		}, n).catch(async (e) => {
			if (m(ig, this) !== void 0) throw e;
			this.expire();
			let t = p(cg, this, ug).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new T("failed", "the API has moved", 0) : e;
		});
	}
};
function ug() {
	return m(og, this) ?? h(og, this, ca(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(sg, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var dg = 1e4, fg = /* @__PURE__ */ new WeakMap(), pg = /* @__PURE__ */ new WeakMap(), mg = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), hg = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), gg = /* @__PURE__ */ new WeakMap(), _g = /* @__PURE__ */ new WeakMap(), e_ = /* @__PURE__ */ new WeakMap(), t_ = /* @__PURE__ */ new WeakMap(), n_ = /* @__PURE__ */ new WeakMap(), r_ = /* @__PURE__ */ new WeakSet(), i_ = class {
	constructor(e, t, n) {
		v(this, r_), w(this, "gateway", void 0), w(this, "who", void 0), f(this, fg, void 0), f(this, pg, void 0), f(this, mg, void 0), f(this, H, void 0), f(this, hg, void 0), f(this, U, void 0), f(this, gg, void 0), f(this, _g, !1), f(this, e_, !0), f(this, t_, !1), f(this, n_, 0), h(hg, this, new lg(e.gateway, e.api)), this.gateway = m(hg, this).gateway, h(fg, this, e), h(pg, this, t), h(mg, this, n), h(H, this, new nm(m(hg, this)));
	}
	async insist() {
		if (h(e_, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(hg, this).expire(), h(U, this, void 0), clearTimeout(m(gg, this));
	}
	reset() {
		this.expire(), p(r_, this, s_).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(U, this) ?? h(U, this, p(r_, this, o_).call(this, p(r_, this, a_).call(this))), t = await e.catch((e) => new T("failed", `no token: ${String(e)}`, 0));
			if (e === m(U, this) || m(U, this) === void 0 && t instanceof T) {
				if (t instanceof T) throw this.expire(), t;
				return p(r_, this, s_).call(this, m(fg, this).name ?? (t === "\0guest" ? "\0guest" : t ? pp(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(n_, this), i = () => {
			if (this.who === null || r !== m(n_, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(U, this), this.who === hp];
			if (i(), s && !m(H, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(mg, this).call(this) && m(hg, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(fg, this).name ?? "me")}`, l = await (s ? m(H, this).request(e, t, n) : m(hg, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof T)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(U, this) && (h(_g, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && m(H, this).fetchToken();
	}
	get hadGuest() {
		return m(H, this).exists;
	}
	needsTickets() {
		return m(hg, this).tickets();
	}
	async adoptGuest(e) {
		let t = this.who === hp;
		t && await m(H, this).renew().catch(() => void 0), await m(H, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new T("failed", "the viewer has changed");
		let e = new T("signed-out", "nobody is signed in");
		if (m(fg, this).token) return e;
		let t = m(H, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = m(t_, this) ? dc(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function a_() {
	let e = m(_g, this);
	h(_g, this, !1);
	let t = await la(() => m(fg, this).token?.(e));
	if (t || m(fg, this).name !== void 0 || !m(H, this).possible) return t;
	let { exists: n } = m(H, this);
	return h(t_, this, !1), await m(hg, this).guests(m(e_, this) && !n).catch((e) => (h(t_, this, uc(e.status)), m(t_, this) && !m(fg, this).token && o("warn", dc(this.gateway)), n || e.status !== 404 && g(e))) ? hp : t;
}
function o_(e) {
	let t = () => {
		if (_?.hidden || !m(mg, this).call(this)) return this.expire();
		let t = p(r_, this, a_).call(this);
		t.then(() => {
			e === m(U, this) && (h(U, this, p(r_, this, o_).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(dg));
	}, n = (n) => {
		_ && e === m(U, this) && h(gg, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = dp(e) ?? {};
		if (typeof n != "number") return mp;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(mp, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function s_(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(n_, this, (t = m(n_, this), ++t)), this.who = e, m(pg, this).call(this, n);
}
// client/src/video.ts
var c_ = 36e5, l_ = (e) => ({
	id: e,
	choice: new hd(Math.random),
	count: new df(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), u_ = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, d_ = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t), f_ = (e) => !!_ && !_.hidden && !!e.choice.liked && !e.choice.pending && e.followers.size > 0 && !d_(e);
function p_(e, t, n) {
	let { choice: r, count: i } = e;
	d_(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function m_(e, t, n) {
	e.count.release(), e.since = n, h_(e, t, void 0, n);
}
function h_(e, t, n, r) {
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
function g_({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function __(e, t, n, r, i) {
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
var e1 = 20, t1 = 200, n1 = 6e4, W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), r1 = /* @__PURE__ */ new WeakMap(), i1 = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), a1 = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), o1 = /* @__PURE__ */ new WeakMap(), s1 = /* @__PURE__ */ new WeakMap(), c1 = /* @__PURE__ */ new WeakMap(), l1 = /* @__PURE__ */ new WeakMap(), u1 = /* @__PURE__ */ new WeakMap(), d1 = /* @__PURE__ */ new WeakMap(), f1 = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakSet(), p1 = class {
	constructor(e = {}) {
		v(this, J), w(this, "counter", void 0), f(this, W, void 0), f(this, G, void 0), f(this, r1, void 0), f(this, i1, void 0), f(this, K, void 0), f(this, a1, void 0), f(this, q, /* @__PURE__ */ new Map()), f(this, o1, !1), f(this, s1, void 0), f(this, c1, void 0), f(this, l1, 1e400), f(this, u1, void 0), f(this, d1, void 0), f(this, f1, void 0), h(W, this, new i_(e, (e) => p(J, this, i0).call(this, e), () => m(q, this).size > 0)), h(G, this, new rg(m(W, this))), h(r1, this, !!e.token || e.name !== void 0), h(i1, this, new ap(m(W, this).gateway)), h(K, this, new tp(m(W, this).gateway, Date.now())), h(a1, this, new cp(m(W, this).gateway)), this.counter = e.counter ?? lc(m(W, this).gateway), (m(r1, this) && m(W, this).hadGuest || m(i1, this).all(Date.now()).length !== 0 || m(a1, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			m(r1, this) && p(J, this, a0).call(this, void 0), p(J, this, r0).call(this);
		});
	}
	like(e) {
		return p(J, this, h1).call(this, e, !0);
	}
	unlike(e) {
		return p(J, this, h1).call(this, e, !1);
	}
	toggle(e) {
		return p(J, this, h1).call(this, e, !m(q, this).get(String(e))?.choice.liked, Date.now() + c_);
	}
	async check(e) {
		let t = [];
		for (let n of lt(ot(e, g), t1)) t.push(...(await m(G, this).check(n, m1.call(p(J, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(G, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, m1.call(p(J, this)));
	}
	async erase() {
		let { who: e } = m(W, this);
		for (let e of m(q, this).values()) e.choice.letGo(), p(J, this, Y).call(this, e);
		if (await Promise.all([...m(q, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), await m(d1, this)?.unlike(), e !== void 0 && e !== m(W, this).who) throw m(W, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(G, this).write("DELETE")
		};
		m(K, this).prune(Date.now());
		for (let e of m(K, this).ids()) p(J, this, g1).call(this, e);
		p(J, this, o0).call(this), p(J, this, l0).call(this, void 0, t), p(J, this, u0).call(this, void 0, t);
	}
	reset() {
		m(W, this).reset(), p(J, this, r0).call(this);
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
		let [s, c] = [p(J, this, g1).call(this, o), {
			changed: t,
			counts: n,
			live: r
		}], l = (e) => {
			Object.assign(s, e), p(J, this, Y).call(this, s);
		};
		s.followers.add(c), m(r1, this) && m(W, this).who === null || s.choice.assume(i.liked), i.total !== void 0 && (s.likes ??= {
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
		return p(J, this, Y).call(this, s), () => {
			ee(), s.followers.delete(c), p(J, this, f0).call(this, Date.now() + e1);
		};
	}
};
function m1() {
	return m(G, this).receipt ?? m(K, this).receipt(Date.now());
}
async function h1(e, t, n) {
	let r = ot([e], g)[0];
	m(W, this).who === null && await m(W, this).insist();
	let { choice: i, count: a, waiters: o } = p(J, this, g1).call(this, r);
	i.unsent && !t && m(W, this).prepareUnlike(), this.counter.tickets.retry(r, "like"), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(J, this, m0).call(this);
	let c = await s;
	return typeof c == "boolean" ? c : g(c);
}
function g1(e) {
	_ && !m(o1, this) && p(J, this, e0).call(this, _);
	let t = m(q, this).get(e);
	if (t) return t;
	let [n, { tickets: r }] = [l_(e), this.counter];
	return n.dropTickets = r.keep(e, () => {
		(!r.lackOf(e, "like") || r.denies(e, "like")) && n.choice.hurry(), p(J, this, Y).call(this, n);
	}), m(q, this).set(e, n), p(J, this, _1).call(this, n), n;
}
function _1(e) {
	let { who: t } = m(W, this), n = t === void 0 && !m(r1, this) && m(K, this).get(e.id)?.who === "\0guest";
	{
		let r = m(K, this), i = n ? hp : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && m(a1, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function e0(e) {
	h(o1, this, !0);
	let t = () => c(() => {
		h(s1, this, new BroadcastChannel(`like-button ${m(W, this).gateway}`)), m(s1, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(W, this).who && n?.click?.liked === !1 && m(d1, this)?.unlike(t)?.catch(() => void 0), e === m(W, this).who) return n && p(J, this, u0).call(this, t, n);
			n || p(J, this, r0).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(q, this).values()) t.mark(e.liked);
		if (e.hidden) return p(J, this, t0).call(this, !0);
		m(W, this).expire();
		for (let e of m(q, this).values()) e.choice.hurry(), p(J, this, _1).call(this, e);
		p(J, this, u0).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		p(J, this, t0).call(this), m(s1, this)?.close(), h(s1, this, void 0), p(J, this, p0).call(this);
		for (let e of m(q, this).values()) g_(e, m(K, this), Date.now());
		for (let { unsent: e } of m(q, this).values()) e && !e.who && m(i1, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(s1, this) || t(), n(), p(J, this, n0).call(this));
	});
}
function t0(e = !1) {
	let { who: t } = m(W, this);
	if (t) {
		m(f1, this)?.call(this);
		for (let [n, r] of m(q, this)) {
			if (!r.choice.pending) continue;
			let i = r.choice.leave(Date.now(), e);
			i && p(J, this, h0).call(this, n, i).catch(() => void 0), __(r, m(a1, this), t, this.counter.tickets.of(n, "like"), Date.now());
			for (let e of r.choice.watch.lost) p(J, this, l0).call(this, n, { lost: e });
		}
	}
}
function n0() {
	for (let e of m(q, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(J, this, _1).call(this, e), p(J, this, Y).call(this, e);
	let { who: e } = m(W, this);
	e && p(J, this, a0).call(this, e), p(J, this, o0).call(this), m(d1, this)?.refresh(), m(W, this).identify().then(() => m(r1, this) && m(W, this).who && p(J, this, a0).call(this, void 0), () => void 0);
}
function r0() {
	m(W, this).expire(), m(W, this).identify().catch(() => void 0);
}
function i0(e) {
	let { who: t } = m(W, this);
	if (m(d1, this)?.end(), h(d1, this, void 0), t !== void 0 && p(J, this, l0).call(this), e) {
		m(G, this).forget(), this.counter.tickets.askAgain();
		for (let e of m(q, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(W, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new hd(Math.random), !m(r1, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new df(), d_(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(q, this).values()) p(J, this, _1).call(this, e), p(J, this, Y).call(this, e);
	t && (m(r1, this) && p(J, this, a0).call(this, void 0), p(J, this, a0).call(this, t), p(J, this, o0).call(this), t !== "\0guest" && m(a1, this).forget(hp), h(d1, this, p(J, this, s0).call(this, t)));
}
function a0(e) {
	let t = Date.now();
	for (let n of m(i1, this).all(t).filter(({ who: t }) => t === e)) {
		this.counter.tickets.offer(n.id, n.ticket);
		let e = p(J, this, g1).call(this, n.id);
		n.who !== m(W, this).who && m(i1, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === m(W, this).who), p(J, this, Y).call(this, e);
	}
}
function o0() {
	for (let { who: e, id: t, ticket: n } of m(a1, this).contested(Date.now())) e === m(W, this).who && (this.counter.tickets.offer(t, n), p(J, this, Y).call(this, p(J, this, g1).call(this, t)));
}
function s0(e) {
	return new ih(m(W, this), this.counter.tickets, {
		give: (t) => p(J, this, c0).call(this, e, t),
		check: (e) => this.check(e),
		changed: (e) => p(J, this, u0).call(this, e, {}),
		passed: () => e !== "\0guest" && p(J, this, a0).call(this, "\0guest")
	});
}
async function c0(e, { id: t, ticket: n, valid: r, wanted: i, takeBack: a }) {
	let o = Date.now();
	_ && !m(o1, this) && p(J, this, e0).call(this, _);
	let s = () => {
		h(f1, this, void 0), e === m(W, this).who && i() && m(i1, this).put({
			who: e,
			id: t,
			click: {
				liked: !0,
				at: o,
				until: Date.now() + 36e5
			},
			ticket: n
		}) && (a().catch(() => void 0), p(J, this, a0).call(this, e));
	};
	h(f1, this, r ? s : void 0);
	try {
		let e = await m(G, this).write("PUT", t, n);
		r || h(f1, this, s), p(J, this, l0).call(this, t, { receipt: e }), p(J, this, u0).call(this, t, { receipt: e });
		let { liked: i } = await m(G, this).check([t], e);
		if (!i.includes(t)) throw new T("refused", "the viewer may be at a limit", lm);
		h(f1, this, void 0);
	} catch (e) {
		let { kind: t, status: n } = e;
		throw (t === "refused" || t === "ticket" || n === 404 || n === 429) && h(f1, this, void 0), e;
	}
}
function l0(e, t) {
	m(s1, this)?.postMessage({
		who: m(W, this).who,
		id: e,
		news: t
	});
}
function u0(e, t) {
	t.receipt && m(G, this).keep(t.receipt);
	for (let [n, r] of m(q, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? p_(r, m(K, this), m(W, this).who) : i && r.count.hold(void 0), r.choice.hear(t), p(J, this, Y).call(this, r);
	}
}
function Y(e) {
	let [{ choice: t, count: n }, { who: r }, a] = [
		e,
		m(W, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, a), h_(e, m(K, this), r, a);
	let { tickets: o } = this.counter;
	r && __(e, m(a1, this), r, o.of(e.id, "like"), a), function(e, t, n, r) {
		let i = e.choice.unsent;
		(i !== e.unsent?.click || i && (n !== e.unsent?.who || r !== e.unsent?.ticket)) && (e.unsent && t.remove(e.unsent), e.unsent = i && {
			who: n,
			id: e.id,
			click: i,
			ticket: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, m(i1, this), m(r1, this) ? r ?? void 0 : hp, o.of(e.id, "like")), p(J, this, f0).call(this, Math.max(a + e1, Math.min(t.due, t.slowAt, u_(e)))), f_(e) && (m(u1, this) ?? h(u1, this, setTimeout(() => p(J, this, d0).call(this), n1))), function(e, t, n) {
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
function d0() {
	h(u1, this, void 0);
	for (let e of [...m(q, this).values()].filter(f_)) e.count.mark(!0), e.choice.hear({}), p(J, this, Y).call(this, e);
}
function f0(e) {
	e >= m(l1, this) || (p(J, this, p0).call(this), h(l1, this, e), h(c1, this, setTimeout(() => p(J, this, m0).call(this), e - Date.now())));
}
function p0() {
	clearTimeout(m(c1, this)), h(l1, this, 1e400);
}
function m0() {
	p(J, this, p0).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(q, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			r.dropTickets(), m(q, this).delete(n);
			continue;
		}
		e >= u_(r) && p(J, this, g0).call(this, r);
		let s = i.next(e);
		s && "write" in s ? p(J, this, h0).call(this, n, s.write).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(J, this, l0).call(this, n, t), _ && i.delayed && i.unsent && o("warn", e.message), p(J, this, Y).call(this, r);
		}) : s && t.set(s.after, (t.get(s.after) ?? /* @__PURE__ */ new Map()).set(n, s)), p(J, this, Y).call(this, r);
	}
	for (let [e, n] of t) for (let t of lt([...n.keys()], t1)) p(J, this, _0).call(this, t, n, e);
}
async function h0(e, { liked: t, until: n }) {
	let r = !t && m(d1, this)?.unlike(e);
	if (r && await r, !t) return m(G, this).write("DELETE", e);
	let { tickets: i } = this.counter;
	return i.spend(e, "like", (t) => m(G, this).write("PUT", e, t), !!(n ?? i.renewal));
}
async function g0(e) {
	let { id: t, choice: n, count: r } = e;
	if (d_(e) && r.agrees(n.liked)) return m_(e, m(K, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(G, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === m(G, this).receipt;
	o && s && m_(e, m(K, this), Date.now()), p(J, this, Y).call(this, e);
}
async function _0(e, t, n) {
	let r = Date.now(), i = await m(G, this).check(e, n).catch((e) => e), a = !!n && m(G, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof T ? i : {
			liked: i.liked.includes(n) || !!m(d1, this)?.keeps(n),
			stale: i.stale,
			abandoned: a
		}, o = m(q, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), p(J, this, Y).call(this, o), c.held?.others === void 0 && u_(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var ev = globalThis, tv = ev[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function nv(e) {
	let t = ua(c(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = tv.get(t) ?? new p1({ gateway: t });
	return tv.set(t, n), n;
}
// client/src/message.ts
var rv = "[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}", iv = 1e4, av = 4, ov = /* @__PURE__ */ new WeakMap(), sv = /* @__PURE__ */ new WeakMap(), cv = /* @__PURE__ */ new WeakMap(), lv = /* @__PURE__ */ new WeakMap(), uv = /* @__PURE__ */ new WeakSet(), dv = class {
	constructor(e) {
		v(this, uv), w(this, "region", u("div", "status")), f(this, ov, u("span", "message")), f(this, sv, void 0), f(this, cv, void 0), f(this, lv, 0), h(sv, this, e), this.region.setAttribute("role", "status"), this.region.append(m(ov, this));
	}
	say(e) {
		if (clearTimeout(m(cv, this)), m(lv, this) && cancelAnimationFrame(m(lv, this)), m(ov, this).textContent = "", !e) return m(ov, this).removeAttribute("popover");
		h(cv, this, setTimeout(() => this.say(""), iv)), "showPopover" in m(ov, this) && getComputedStyle(m(ov, this)).position === "fixed" && p(uv, this, fv).call(this), m(ov, this).textContent = e;
	}
};
function fv() {
	let e = m(ov, this);
	if (h(lv, this, requestAnimationFrame(() => p(uv, this, fv).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(sv, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - av);
	e.style.setProperty("--x", `${Math.max(av, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var pv = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}" + rv + "@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", mv = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like.",
	ticket: "Reload the page to like."
}, hv = /* @__PURE__ */ new Set(), gv, _v = /* @__PURE__ */ new WeakMap(), ey = /* @__PURE__ */ new WeakMap(), ty = /* @__PURE__ */ new WeakMap(), ny = /* @__PURE__ */ new WeakMap(), ry = /* @__PURE__ */ new WeakMap(), iy = /* @__PURE__ */ new WeakMap(), ay = /* @__PURE__ */ new WeakMap(), oy = /* @__PURE__ */ new WeakMap(), sy = /* @__PURE__ */ new WeakMap(), cy = /* @__PURE__ */ new WeakMap(), ly = /* @__PURE__ */ new WeakMap(), uy = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakSet(), dy = class extends pc {
	constructor(...e) {
		super(...e), v(this, X), f(this, _v, void 0), f(this, ey, void 0), f(this, ty, {}), f(this, ny, {}), f(this, ry, !1), f(this, iy, {}), f(this, ay, {}), f(this, oy, !1), f(this, sy, !1), f(this, cy, void 0), f(this, ly, void 0), f(this, uy, void 0);
	}
	static get viewer() {
		return gv;
	}
	static set viewer(e) {
		gv = e;
		for (let e of hv) p(X, e, my).call(e);
	}
	get viewer() {
		return m(_v, this) ? m(_v, this) : gv && !((e) => [...tv.values()].includes(e))(gv) || this.gateway === null ? gv : nv(this.gateway);
	}
	set viewer(e) {
		e !== m(_v, this) && (h(_v, this, e), p(X, this, my).call(this));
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
		]), m(ey, this) ?? h(ey, this, p(X, this, fy).call(this)), hv.add(this), p(X, this, hy).call(this);
	}
	disconnectedCallback() {
		hv.delete(this), p(X, this, my).call(this);
	}
	formDisabledCallback() {
		m(ey, this) && (m(ey, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		m(oy, this) || (e === "disabled" && !ie(n) && (this.disabled = !1), e === "pressed" && (m(ny, this).liked = h(ry, this, ie(n))), e === "total" && (m(ny, this).total = oe(n)), p(X, this, my).call(this));
	}
	focus(e) {
		m(ey, this)?.button.focus(e);
	}
};
function fy() {
	let e = u("button", "button"), t = {
		button: e,
		heart: ne(),
		label: u("span", "label"),
		count: u("span", "count"),
		message: new dv(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => p(X, this, e2).call(this, e), l(this, pv, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || p(X, this, e2).call(this, t);
	}), t;
}
function py() {
	let { button: e, label: t } = m(ey, this);
	t.textContent = this.getAttribute("label") || "Like", d(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function my() {
	m(sy, this) || (h(sy, this, !0), queueMicrotask(() => {
		h(sy, this, !1), p(X, this, hy).call(this);
	}));
}
function hy() {
	let e = m(ly, this);
	if (m(uy, this)?.call(this), h(ly, this, h(uy, this, void 0)), !hv.has(this)) return e && h(iy, this, {
		liked: m(ay, this).liked,
		total: m(ay, this).total
	}), e?.();
	let [t, n, r, i] = [
		this.videoId,
		this.viewer,
		m(ty, this),
		gy.call(p(X, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(ny, this) : {
		...m(iy, this),
		...m(ny, this)
	};
	m(ny, this).total !== void 0 && (o.liked ??= m(ry, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(ay, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p(X, this, r2).call(this, ""), h(ty, this, {
		id: t,
		viewer: n
	}), h(iy, this, o), h(ny, this, {}), p(X, this, py).call(this), this.formDisabledCallback(), p(X, this, _y).call(this, s ? m(ay, this) : o), t !== void 0 && n && (h(ly, this, n.follow(t, (e) => p(X, this, _y).call(this, e), {
		count: i,
		live: !ae(this, "live"),
		initial: o,
		ticket: this.ticket
	})), i && h(uy, this, de(this, () => n.counter.prefer(t)))), e?.();
}
function gy() {
	return !ae(this, "count");
}
function _y(e) {
	let { liked: t, total: n, stale: r, pending: a, delayed: o, signedOut: s, error: c } = e, { button: l, heart: ee, count: te } = m(ey, this), u = m(ay, this);
	h(ay, this, e), d(l, "aria-pressed", !!t), d(ee, "fill", t ? "currentColor" : "none"), te.textContent = gy.call(p(X, this)) ? ce(this, n) : "", h(oy, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: a,
		delayed: o,
		stale: r,
		"signed-out": s
	})) d(this, e, n ? "" : null);
	d(this, "error", c?.message), fe(this, c, u.error), this.hasAttribute("tabindex") || (this.tabIndex = 0), h(oy, this, !1);
	let ne = !t != !u.liked;
	(ne || !o != !u.delayed || i(c) !== i(u.error) && (o || !c)) && p(X, this, t2).call(this), ne && u.pending && !a && c && "kind" in c && p(X, this, r2).call(this, p(X, this, n2).call(this, c.kind)), c && c.message !== u.error?.message && pe(this, c);
}
function e2(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), m(sy, this) && p(X, this, hy).call(this);
	let { id: t, viewer: n } = m(ty, this);
	if (p(X, this, t2).call(this), t === void 0 || !n) return p(X, this, _y).call(this, {
		...m(ay, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(cy, this)?.id !== t || m(cy, this).ended) && h(cy, this, {
		id: t,
		before: m(ay, this).liked
	});
	let r = m(cy, this);
	h(iy, this, {}), n.toggle(t).then((e) => {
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
		}))) && (i && o("warn", i), n === "failed" && m(ay, this).signedOut && pe(this, e), p(X, this, r2).call(this, p(X, this, n2).call(this, n)));
	});
}
function t2() {
	let { delayed: e, error: t } = m(ay, this), n = i(t) && !m(ty, this).viewer?.counter.tickets.renewal;
	p(X, this, r2).call(this, e ? p(X, this, n2).call(this, n ? "ticket" : "delayed") : "");
}
function n2(e) {
	return this.getAttribute(`${e}-text`) ?? mv[e];
}
function r2(e) {
	m(ey, this).message.say(e);
}
w(dy, "observedAttributes", [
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
]), w(dy, "formAssociated", !0);
// client/src/button.ts
var i2 = e("like-button", dy), 
// client/src/taps.ts
a2 = 2e3, o2 = 200, s2 = 3e3, c2 = 3e3, l2 = {
	first: 500,
	last: 15e3
}, u2 = /* @__PURE__ */ new WeakMap(), d2 = /* @__PURE__ */ new WeakMap(), f2 = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), p2 = /* @__PURE__ */ new WeakMap(), m2 = /* @__PURE__ */ new WeakMap(), h2 = /* @__PURE__ */ new WeakMap(), g2 = /* @__PURE__ */ new WeakMap(), _2 = /* @__PURE__ */ new WeakMap(), e4 = /* @__PURE__ */ new WeakSet(), t4 = class {
	constructor(e, t) {
		v(this, e4), f(this, u2, void 0), f(this, d2, void 0), f(this, f2, 0), f(this, Z, []), f(this, p2, 0), f(this, m2, -1e400), f(this, h2, 0), f(this, g2, 0), f(this, _2, 1e400), w(this, "delayed", !1), w(this, "error", void 0), h(u2, this, e), h(d2, this, t);
	}
	get waiting() {
		return m(Z, this).reduce((e, { parcel: t }) => e + t.count, m(f2, this));
	}
	get due() {
		return this.waiting === 0 ? 1e400 : Math.min(n4.call(p(e4, this)) ? 1e400 : m(p2, this), this.delayed ? 1e400 : m(_2, this));
	}
	tap(e) {
		var t, n;
		return this.error = this.waiting < 3e3 ? void 0 : new T("failed", `${s2} hearts wait already`), !this.error && (h(f2, this, (t = m(f2, this), n = t++, t)), n === 0 && m(g2, this) === 0 && h(p2, this, Math.max(m(h2, this), e + o2, Math.min(m(m2, this), e) + a2)), !0);
	}
	hurry() {
		m(g2, this) > 0 && h(p2, this, m(h2, this));
	}
	next(e) {
		if (e >= m(_2, this) && (this.delayed = !0), !(n4.call(p(e4, this)) || e < m(p2, this))) return p(e4, this, a4).call(this, e), m(Z, this).length === 0 && m(f2, this) > 0 && p(e4, this, r4).call(this), m(Z, this)[0] && p(e4, this, i4).call(this, m(Z, this)[0], e);
	}
	leave(e) {
		for (p(e4, this, a4).call(this, e); m(f2, this) > 0;) p(e4, this, r4).call(this);
		return m(Z, this).filter(({ underWay: e }) => !e).map((t) => p(e4, this, i4).call(this, t, e));
	}
	answered(e, t, n, r) {
		var a, o;
		let s = m(Z, this).find((t) => t.parcel === e);
		s.underWay = !1, t?.retryAfter === void 0 ? (h(g2, this, 0), this.delayed = !1, h(_2, this, 1e400), h(Z, this, m(Z, this).filter((e) => e !== s)), this.error = t ?? this.error) : (t.status !== 429 && !i(t) && (s.doubted = Math.min(s.doubted, n)), i(t) || (this.delayed = !0), h(h2, this, r + t.retryAfter), h(p2, this, r + Math.max(t.retryAfter, Math.min(l2.first * 2 ** (h(g2, this, (a = m(g2, this), o = a++, a)), o), l2.last)) * (1 + m(u2, this).call(this) / 2)));
	}
};
function n4() {
	return m(Z, this).some(({ underWay: e }) => e);
}
function r4() {
	let e = Math.min(m(f2, this), 50);
	h(f2, this, m(f2, this) - e), m(Z, this).push({
		parcel: {
			count: e,
			key: m(d2, this).call(this)
		},
		underWay: !1,
		doubted: 1e400
	});
}
function i4(e, t) {
	return e.underWay = !0, h(m2, this, t), h(_2, this, Math.min(m(_2, this), t + c2)), e.parcel;
}
function a4(e) {
	let t = m(Z, this).filter(({ underWay: t, doubted: n }) => t || e < n + 48e4);
	t.length !== m(Z, this).length && (h(Z, this, t), this.error = new T("failed", "some hearts could not be confirmed, and may not count"), this.waiting > 0 || (h(g2, this, 0), this.delayed = !1, h(_2, this, 1e400)));
}
// client/src/hearts.ts
var o4 = 1e4, s4 = () => globalThis.navigator?.onLine === !1, c4 = /* @__PURE__ */ new WeakMap(), l4 = /* @__PURE__ */ new WeakMap(), u4 = /* @__PURE__ */ new WeakMap(), d4 = /* @__PURE__ */ new WeakMap(), f4 = /* @__PURE__ */ new WeakMap(), p4 = /* @__PURE__ */ new WeakMap(), m4 = /* @__PURE__ */ new WeakMap(), h4 = /* @__PURE__ */ new WeakMap(), g4 = /* @__PURE__ */ new WeakMap(), _4 = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), e3 = class {
	constructor(e, { gateway: t, api: n, counter: r, ticket: i } = {}) {
		v(this, Q), w(this, "counter", void 0), f(this, c4, void 0), f(this, l4, void 0), f(this, u4, new t4(Math.random, fa)), f(this, d4, /* @__PURE__ */ new Set()), f(this, f4, void 0), f(this, p4, void 0), f(this, m4, -1e400), f(this, h4, 0), f(this, g4, void 0), f(this, _4, void 0), h(c4, this, ot([e], g)[0]), h(l4, this, new lg(t, n)), m(l4, this).prepare(), this.counter = r ?? lc(m(l4, this).gateway), this.counter.tickets.offer(m(c4, this), i);
	}
	tap() {
		m(u4, this).waiting === 0 && this.counter.tickets.retry(m(c4, this), "hearts");
		let e = m(u4, this).tap(Date.now());
		return e && m(f4, this) && h(m4, this, t3.call(p(Q, this)) + 1), p(Q, this, n3).call(this), e;
	}
	follow(e) {
		let t = { changed: e };
		m(d4, this).add(t);
		let n = (e, t) => {
			h(f4, this, e), h(p4, this, t), p(Q, this, n3).call(this);
		}, r = this.counter.followTotals(m(c4, this), n, (e) => n(m(f4, this), e)), i = this.counter.tickets.keep(m(c4, this), () => p(Q, this, a3).call(this));
		return p(Q, this, a3).call(this), () => {
			r(), i(), m(d4, this).delete(t);
		};
	}
};
function t3() {
	return m(f4, this) && Math.max(m(f4, this).total, m(m4, this));
}
function n3() {
	let [e, t] = [m(u4, this), Date.now()], n = e.next(t);
	n && p(Q, this, r3).call(this, n), e.waiting > 0 ? m(_4, this) ?? h(_4, this, p(Q, this, i3).call(this)) : (m(_4, this)?.call(this), h(_4, this, void 0), (t >= m(h4, this) || e.error) && h(m4, this, -1e400)), clearTimeout(m(g4, this));
	let r = e.waiting === 0 && m(m4, this) > -1e400 ? m(h4, this) : e.due;
	r < 1e400 && h(g4, this, setTimeout(() => p(Q, this, n3).call(this), r - t)), p(Q, this, a3).call(this);
}
async function r3(e) {
	let [t, n, r] = [
		m(c4, this),
		Date.now(),
		s4()
	], a = await this.counter.tickets.spend(t, "hearts", async (n) => {
		let { stored: r } = await m(l4, this).send("POST", "/likes", void 0, { likes: [{
			video: t,
			...e,
			ticket: n
		}] }).catch((e) => g(!n && e.status === 401 ? new T("ticket", "none allows hearts") : e));
		if (!r) throw new T("failed", "the answer is not that of the API", 0);
	}, !0).then(() => void 0, (e) => e);
	a ? _ && a.retryAfter !== void 0 && !i(a) && o("warn", a.message) : h(h4, this, Date.now() + o4), m(u4, this).answered(e, a, r && s4() ? 1e400 : n, Date.now()), p(Q, this, n3).call(this);
}
function i3() {
	let { tickets: e } = this.counter, t = () => {
		m(u4, this).hurry(), p(Q, this, n3).call(this);
	}, n = () => {
		for (let e of m(u4, this).leave(Date.now())) p(Q, this, r3).call(this, e);
	}, r = e.keep(m(c4, this), () => (!e.lackOf(m(c4, this), "hearts") || e.denies(m(c4, this), "hearts")) && t()), i = new AbortController();
	return _ && (addEventListener("online", t, i), addEventListener("pagehide", n, i), _.addEventListener("visibilitychange", () => _.hidden ? n() : t(), i)), () => {
		r(), i.abort();
	};
}
function a3() {
	let { waiting: e, delayed: t } = m(u4, this), n = this.counter.tickets.errorOf(m(c4, this), "hearts", "see") ?? [m(u4, this).error, m(p4, this)].find((e) => e && !i(e)), r = {
		total: t3.call(p(Q, this)),
		stale: !!m(f4, this) && (m(f4, this).stale || !!m(p4, this)),
		pending: e > 0,
		delayed: t,
		error: n
	}, a = JSON.stringify({
		...r,
		error: n?.message
	});
	for (let e of m(d4, this)) e.last !== a && (e.last = a, queueMicrotask(() => m(d4, this).has(e) && e.changed(r)));
}
var o3 = 24, s3 = 4, c3 = 10, l3 = /* @__PURE__ */ new WeakSet(), u3 = class {
	constructor() {
		v(this, l3), w(this, "region", u("span", "rising"));
	}
	add(e, t) {
		if (document.hidden || !globalThis.matchMedia?.("(prefers-reduced-motion:no-preference)").matches) return;
		let n = o3 - this.region.childElementCount - (t ? 0 : s3), r = Math.min(e, c3, n);
		for (let e = 0; e < r; e++) p(l3, this, d3).call(this, t, a2 * e / r);
	}
};
function d3(e, t) {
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
var f3, p3 = ":host{position:relative;display:inline-flex;align-items:center}:host([hidden]),[part=message]:empty{display:none!important}button{display:grid;place-items:center;flex:none;width:max(44px,2.75em);height:max(44px,2.75em);padding:0;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation;-webkit-tap-highlight-color:#0000}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.5em;height:1.5em;color:var(--like-color,#d6336c);fill:currentColor;stroke:none}[part=count]{margin-inline:.6em .3em;font-variant-numeric:tabular-nums;white-space:nowrap;-webkit-user-select:none;user-select:none}:host([stale]) [part=count]{opacity:.6}[part=rising]{position:relative;z-index:1;width:1.5em;height:1.5em;margin-inline-end:1.5em;flex:none;pointer-events:none}[part=rising] svg{position:absolute;inset:0;width:100%;height:100%;opacity:0;stroke:#fffc;stroke-width:1}" + rv + "@media(prefers-reduced-motion:no-preference){button svg{transition:scale .15s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){svg{color:Highlight}}", m3 = {
	delayed: "Not sent yet. Your hearts will be sent later.",
	failed: "Some hearts were not saved.",
	ticket: "Reload the page to send hearts."
}, h3 = /* @__PURE__ */ new WeakMap(), g3 = /* @__PURE__ */ new WeakMap(), _3 = /* @__PURE__ */ new WeakMap(), e6 = /* @__PURE__ */ new WeakMap(), t6 = /* @__PURE__ */ new WeakMap(), n6 = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), r6 = class extends pc {
	constructor(...e) {
		super(...e), v(this, $), f(this, h3, void 0), f(this, g3, {}), f(this, _3, {}), f(this, e6, 0), f(this, t6, !1), f(this, n6, void 0);
	}
	connectedCallback() {
		re(this, [
			"video",
			"ticket",
			"gateway"
		]), m(h3, this) ?? h(h3, this, p($, this, i6).call(this)), p($, this, o6).call(this);
	}
	disconnectedCallback() {
		p($, this, a6).call(this);
	}
	attributeChangedCallback() {
		m(h3, this) && p($, this, a6).call(this);
	}
};
function i6() {
	let e = {
		button: u("button", "button"),
		count: u("span", "count"),
		rising: new u3()
	}, t = new dv(e.button);
	return e.count.id = "count", e.button.setAttribute("aria-describedby", "count"), e.button.append(ne()), e.button.onclick = () => p($, this, c6).call(this), l(this, p3, e.button, e.count, e.rising.region, t.region), {
		...e,
		message: t
	};
}
function a6() {
	m(t6, this) || (h(t6, this, !0), queueMicrotask(() => {
		h(t6, this, !1), p($, this, o6).call(this);
	}));
}
function o6() {
	let e = m(n6, this);
	h(n6, this, void 0), this.isConnected && p($, this, s6).call(this), e?.();
}
function s6() {
	let { button: e, message: t } = m(h3, this);
	e.disabled = ie(this.getAttribute("disabled")), e.setAttribute("aria-label", `${this.getAttribute("label") || "Send a heart"} ${this.getAttribute("subject") ?? ""}`.trim());
	let [n, r] = [this.videoId, this.gateway ?? f3.defaultGateway];
	if (n !== m(g3, this).id || r !== m(g3, this).gateway) {
		h(g3, this, {
			id: n,
			gateway: r
		}), p($, this, l6).call(this, {}), t.say("");
		try {
			n !== void 0 && (m(g3, this).hearts = new e3(n, { gateway: r }));
		} catch (e) {
			p($, this, l6).call(this, { error: e });
		}
	}
	p($, this, l6).call(this, m(_3, this));
	let { hearts: i } = m(g3, this);
	if (!i) return;
	i.counter.setTicket(n, this.ticket);
	let a = [i.follow((e) => p($, this, l6).call(this, e)), i.counter.prefer(n)];
	h(n6, this, () => a.forEach((e) => e()));
}
function c6() {
	var e;
	if (m(t6, this) && p($, this, o6).call(this), !m(g3, this).hearts?.tap()) return p($, this, u6).call(this, "failed");
	h(e6, this, (e = m(e6, this), ++e)), m(h3, this).rising.add(1, !0);
}
function l6(e) {
	let [{ total: t, stale: n, pending: r, delayed: a, error: o }, s] = [e, m(_3, this)], { count: c, rising: l } = m(h3, this);
	h(_3, this, e), c.textContent = ce(this, t), t !== void 0 && s.total !== void 0 && l.add(t - s.total - m(e6, this), !1), h(e6, this, 0);
	for (let [e, t] of Object.entries({
		pending: r,
		delayed: a,
		stale: n
	})) d(this, e, t ? "" : null);
	d(this, "error", o?.message), fe(this, o, s.error);
	let ee = o && o.message !== s.error?.message, te = i(o) && !(r && m(g3, this).hearts?.counter.tickets.renewal);
	s.pending && !r && o && "kind" in o ? p($, this, u6).call(this, te ? "ticket" : "failed") : (!a != !s.delayed || a && ee || s.error && !o) && p($, this, u6).call(this, a ? te ? "ticket" : "delayed" : void 0), ee && pe(this, o);
}
function u6(e) {
	m(h3, this).message.say(e ? this.getAttribute(`${e}-text`) ?? m3[e] : "");
}
f3 = r6, w(r6, "observedAttributes", [
	"video",
	"ticket",
	"gateway",
	"label",
	"subject",
	"compact",
	"lang",
	"disabled"
]), w(r6, "defaultGateway", "");
// client/src/embed-button.ts
var d6 = import.meta.url, f6 = new URL(".", d6).href;
i2.viewer ??= nv(f6), r6.defaultGateway = f6, e("like-hearts", r6);
export { e3 as Hearts, i2 as LikeButtonElement, T as LikeError, p1 as Viewer, cl as renewTickets };
