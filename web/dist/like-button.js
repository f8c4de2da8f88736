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
function O(e, t, n) {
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
var A = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), O(this, "kind", void 0), O(this, "retryAfter", void 0), O(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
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
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => u(e)) : u(e);
}
var ee = 30;
function u(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > ee) && o("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function te(e, t) {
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
function ie(e, t) {
	let n = e.getAttribute("video") || void 0;
	return n === String(t) ? t ?? n : n;
}
function d(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ae = (e) => e !== null && e !== "false", oe = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? ""), se = (e) => /^-?\d+$/.test(e ?? "") ? Number(e) : void 0;
function ce(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ce(e.getRootNode().host));
	return c(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
function le(e, t) {
	return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ce(e), ae(e.getAttribute("compact")) ? { notation: "compact" } : {});
}
var ue = /* @__PURE__ */ new WeakMap(), de;
function fe(e, t) {
	if (typeof IntersectionObserver > "u") return () => void 0;
	let n, r = (e) => {
		n?.(), n = e ? t() : void 0;
	};
	return de ??= new IntersectionObserver((e) => {
		for (let { target: t, isIntersecting: n } of e) ue.get(t)?.(n);
	}, { rootMargin: "25%" }), ue.set(e, r), de.observe(e), () => {
		de.unobserve(e), ue.delete(e), r(!1);
	};
}
function pe(e, t, n) {
	if (d(e, "needs-ticket", i(t) ? "" : null), !i(t) || t === n) return;
	let r = { video: e.getAttribute("video") };
	queueMicrotask(() => e.dispatchEvent(new CustomEvent("ticketneeded", {
		bubbles: !0,
		composed: !0,
		detail: r
	})));
}
function me(e, t, n) {
	let { message: r } = t;
	d(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
		error: t,
		message: r,
		cancelable: !0
	})) && (o("error", t), n && o("warn", n));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function he(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function f(e, t, n) {
	he(e, t), t.set(e, n);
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
var ge = 5e3, _e = 6e4;
function et({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var tt = /* @__PURE__ */ new WeakMap(), nt = /* @__PURE__ */ new WeakMap(), rt = class {
	constructor() {
		f(this, tt, 0), f(this, nt, 0);
	}
	get waits() {
		return Date.now() < m(nt, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? et(e.cause) : 0;
		h(nt, this, Date.now() + Math.max(r, Math.min(ge * (2 ** (h(tt, this, (t = m(tt, this), n = t++, t)), n) - 1), _e)));
	}
	worked() {
		h(tt, this, h(nt, this, 0));
	}
}, 
// client/src/ids.ts
it = 128, at = (e) => typeof e == "object" && e ? [...e] : [e], ot = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function st(e, t) {
	return at(e).flatMap((e) => {
		let n = ct(e);
		return n === void 0 ? [String(e)] : (t(ot(e, n), String(e)), []);
	});
}
function ct(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return ct(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > it ? `the id has ${t} bytes of UTF-8; the limit is ${it}` : void 0;
}
function g(e) {
	throw e;
}
var lt = 7e3;
function ut(e, t, n) {
	let r = e.some((e) => n?.(e)), i = [], a = 1e400;
	for (let o of e) {
		let e = dt(o).length + (o.includes(",") ? "&id=" : ",").length + (r ? dt(n(o) ?? "").length + 1 : 0);
		(a + e > lt || i.at(-1).length === t) && (i.push([]), a = 0), i.at(-1).push(o), a += e;
	}
	return i;
}
var dt = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function ft(e, t) {
	let [n, r] = [e.filter((e) => !e.includes(",")), e.filter((e) => e.includes(","))], i = [...n, ...r].map((e) => dt(t?.(e)?.replaceAll(",", " ") ?? ""));
	return [
		...n.length > 0 ? [`ids=${n.map(dt).join(",")}`] : [],
		...r.map((e) => `id=${dt(e)}`),
		...i.some(Boolean) ? [`ticket=${i.join(",")}`] : []
	].join("&");
}
// client/src/page.ts
var _ = globalThis.document;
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
	he(e, t), t.add(e);
}
var sn = /* @__PURE__ */ new WeakMap(), cn = /* @__PURE__ */ new WeakSet(), ln = class extends EventTarget {
	constructor(e) {
		super(), v(this, cn), O(this, "readyState", 0), O(this, "onerror", void 0), f(this, sn, new AbortController());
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
var fn = 20, pn = 5e3, mn = 3e4, hn = 2, gn = () => !!c(() => navigator.serviceWorker.controller), _n = (e) => JSON.parse(e.data), y = /* @__PURE__ */ new WeakMap(), er = /* @__PURE__ */ new WeakMap(), tr = /* @__PURE__ */ new WeakMap(), nr = /* @__PURE__ */ new WeakMap(), rr = /* @__PURE__ */ new WeakMap(), ir = /* @__PURE__ */ new WeakMap(), ar = /* @__PURE__ */ new WeakMap(), or = /* @__PURE__ */ new WeakMap(), sr = /* @__PURE__ */ new WeakSet(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), ur = class {
	constructor(e, t = 5e3) {
		v(this, sr), O(this, "works", !1), f(this, y, void 0), f(this, er, void 0), f(this, tr, new rt()), f(this, nr, !1), f(this, rr, void 0), f(this, ir, 1e400), f(this, ar, void 0), f(this, or, void 0), f(this, cr, () => {
			m(nr, this) && this.open();
		}), f(this, lr, () => {
			h(ar, this, void 0);
			let e = m(y, this).wanted();
			if (_?.removeEventListener("visibilitychange", m(lr, this)), e && _?.addEventListener("visibilitychange", m(lr, this)), e && !_?.hidden) return m(y, this).begin();
			p(sr, this, dr).call(this), clearTimeout(m(or, this)), h(or, this, void 0), m(y, this).end?.();
		}), h(y, this, e), h(er, this, t);
	}
	get opened() {
		return m(or, this) !== void 0;
	}
	update() {
		m(ar, this) ?? h(ar, this, setTimeout(m(lr, this), fn));
	}
	open() {
		p(sr, this, dr).call(this), this.opened || this.pollLater();
		let e = m(y, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: m(y, this).lowPriority
		};
		h(nr, this, m(tr, this).waits || !an(t, m(cr, this)));
		let n = !m(nr, this) && c(() => ((e) => gn() ? new ln(e) : new EventSource(e))(e));
		if (!n) return !1;
		h(rr, this, n), _t.set(this, t), h(ir, this, Date.now() + mn);
		let r = 1e400, i = () => h(ir, this, Date.now() + hn * r);
		n.addEventListener("heartbeat", (e) => {
			r = _n(e).every, i();
		});
		for (let [e, t] of Object.entries(m(y, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, m(tr, this).worked(), i(), t(_n(e));
		});
		return n.onerror = () => {
			gn() && n.close(), n.readyState === 2 && m(tr, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, h(ir, this, Date.now() + mn);
		}, !0;
	}
	pollLater(e = m(er, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(m(or, this)), h(or, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > m(ir, this);
			e && this.works && m(y, this).silent?.(), (e || m(nr, this) || m(rr, this)?.readyState === 2 || Date.now() > t + pn) && this.open(), m(y, this).poll();
		}, e));
	}
};
function dr() {
	m(rr, this)?.close(), h(rr, this, void 0), _t.delete(this), h(nr, this, !1), h(ir, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var fr = 100, pr = 5e3, b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), mr = /* @__PURE__ */ new WeakMap(), hr = /* @__PURE__ */ new WeakMap(), gr = /* @__PURE__ */ new WeakMap(), _r = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = /* @__PURE__ */ new WeakMap(), ni = /* @__PURE__ */ new WeakMap(), ri = /* @__PURE__ */ new WeakMap(), ii = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakSet(), ai = class {
	constructor(e) {
		v(this, C), f(this, b, void 0), f(this, x, /* @__PURE__ */ new Map()), f(this, S, void 0), f(this, mr, new rt()), f(this, hr, /* @__PURE__ */ new Set()), f(this, gr, /* @__PURE__ */ new Set()), f(this, _r, /* @__PURE__ */ new Set()), f(this, ei, /* @__PURE__ */ new Map()), f(this, ti, 0), f(this, ni, void 0), f(this, ri, !1), f(this, ii, 0), h(b, this, e), h(S, this, new ur({
			wanted: () => ui.call(p(C, this)),
			begin: () => p(C, this, si).call(this),
			end: () => this.end(),
			url: () => (h(ei, this, new Map([...m(_r, this)].map((t) => [t, e.tickets.of(t)]))), m(_r, this).size > 0 ? e.url([...m(_r, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => p(C, this, pi).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, m(ei, this).get(n), "it has expired", !0);
				}
			},
			silent: () => this.fresh(!0),
			poll: () => p(C, this, fi).call(this, (e) => !m(S, this).works || !m(_r, this).has(e))
		})), e.tickets.listen((e) => p(C, this, oi).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(st(e, (e, t) => a.push(setTimeout(() => ea(i, e, t)))));
		for (let e of o) {
			let n = m(x, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			m(x, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), m(b, this).tickets.hides(e) && a.push(setTimeout(() => p(C, this, oi).call(this, e)));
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
		return m(gr, this).add(t), p(C, this, li).call(this, fr), () => void m(gr, this).delete(t);
	}
	end() {
		clearTimeout(m(ni, this)), h(ni, this, void 0), h(ti, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => m(b, this).tickets.hides(e)) || m(mr, this).waits) return !1;
		let n = Date.now() - (t ? 0 : m(b, this).cachedFor), r = m(ii, this);
		for (let t of e) m(hr, this).add(t);
		try {
			var i;
			let r = await m(b, this).counts(e, (e, t) => p(C, this, mi).call(this, e, t), t);
			return m(mr, this).worked(), h(ii, this, (i = m(ii, this), ++i)), p(C, this, pi).call(this, r, n), ui.call(p(C, this)) || m(S, this).update(), !r.stale && !e.some((e) => m(b, this).tickets.hides(e));
		} catch (t) {
			m(mr, this).failed(t), !m(S, this).works && r === m(ii, this) && this.fresh(!0);
			for (let n of e) p(C, this, mi).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) m(hr, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== m(ri, this) && (h(ri, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of m(x, this).values()) e.likes && p(C, this, hi).call(this, e, e.likes);
	}
};
function oi(e) {
	let { tickets: t } = m(b, this), n = m(x, this).get(e);
	if ((t.hides(e) || t.of(e) !== m(ei, this).get(e)) && m(_r, this).delete(e), n) {
		t.hides(e) && (n.cutOff = !0, n.likes && p(C, this, hi).call(this, n, n.likes));
		for (let r of [...n.followers]) t.hides(e) ? ea(r, t.errorOf(e), e) : r.told.delete(e);
		m(S, this).update();
	}
}
function si() {
	let e = !m(S, this).opened;
	p(C, this, ci).call(this), p(C, this, fi).call(this, () => e);
}
function ci() {
	let { opened: e } = m(S, this), t = new Set([...m(gr, this)].map(({ id: e }) => e)), n = p(C, this, di).call(this, _i), r = m(b, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => m(_r, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !m(_r, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < m(ti, this)) return p(C, this, li).call(this, Math.min(m(ti, this) - Date.now(), pr));
		h(ti, this, Date.now() + pr);
	}
	h(_r, this, new Set(r)), m(S, this).open();
}
function li(e) {
	m(S, this).opened && (m(ni, this) ?? h(ni, this, setTimeout(() => {
		h(ni, this, void 0), p(C, this, ci).call(this);
	}, e)));
}
function ui() {
	return p(C, this, di).call(this, (e) => _i(e) || gi(e)).length > 0;
}
function di(e) {
	return [...m(x, this)].flatMap(([t, n]) => !m(b, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function fi(e) {
	let t = p(C, this, di).call(this, (t, n) => !m(hr, this).has(n) && (gi(t) || _i(t) && e(n)));
	this.read(t, m(S, this).works && t.some((e) => m(_r, this).has(e)));
}
function pi({ videos: e, stale: t = m(ri, this), as_of: n }, r) {
	this.fresh(r !== void 0 && m(S, this).works ? m(ri, this) : t, n);
	for (let t of e) {
		let e = m(x, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= m(b, this).tickets.hides(t.id), p(C, this, hi).call(this, e, t));
	}
}
function mi(e, t) {
	let n = m(x, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ea(r, e, t);
}
function hi(e, t) {
	let n = this.shown({
		...t,
		stale: m(ri, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var gi = ({ likes: e, cutOff: t }) => !e || !!t, _i = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ea({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var ta = ({ from: e, to: t }) => e || t ? "now" : "both", na = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function ra(e) {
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
var ia = 1e4, aa = 35e3;
async function oa(e, t, n) {
	let r = (t.method ?? "GET") === "GET", i;
	try {
		let a = n ? { authorization: `Bearer ${n}` } : {};
		i = await fetch(e, {
			...t,
			headers: a,
			signal: AbortSignal.timeout?.(r ? ia : aa)
		});
	} catch {
		let t = `COUNTER_${r ? "GATEWAY" : "API"}_ORIGINS`, n = globalThis.location?.protocol === "file:" ? "a file: serve this page over HTTP" : `this page's origin (${t})`;
		throw new A("failed", `${e.split("/viewers/")[0]} does not answer, or does not allow ${n}`, 0);
	}
	let { ok: a, status: o } = i, s = await i.json().catch(() => void 0);
	if (a && s) return s;
	let c = o >= 400 && o < 500 && o !== 408 && o !== 429;
	throw new A(s?.refused ? "ticket" : "failed", s?.detail ?? `unexpected answer with status ${o}`, c ? void 0 : et(i), o);
}
var sa = (e) => String(e).replace(/\/+$/, ""), ca = (e) => `/likes/${encodeURIComponent(e)}`, 
// client/src/tickets.ts
la = (e) => Number.parseInt(e, 10) || 1e400, ua = /* @__PURE__ */ new WeakMap(), da = /* @__PURE__ */ new WeakMap(), fa = /* @__PURE__ */ new WeakSet(), pa = class {
	constructor() {
		v(this, fa), f(this, ua, /* @__PURE__ */ new Map()), f(this, da, /* @__PURE__ */ new Set());
	}
	offer(e, t) {
		if (!(t = t?.trim())) return;
		let n = p(fa, this, ma).call(this, e);
		n.bad.has(t) || n.good.includes(t) || (n.good = [t, ...n.good].sort((e, t) => la(t) - la(e) || 0), n.error && (n.error = void 0, n.hidden = !1, p(fa, this, ha).call(this, e)));
	}
	of(e) {
		return m(ua, this).get(e)?.good[0];
	}
	refuse(e, t, n, r) {
		let i = p(fa, this, ma).call(this, e);
		i.bad.add(t), i.good = i.good.filter((e) => e !== t), i.good.length === 0 && (i.error ??= new A("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${n}`, void 0, 403), i.hidden ||= r), p(fa, this, ha).call(this, e);
	}
	errorOf(e) {
		return m(ua, this).get(e)?.error;
	}
	hides(e) {
		return !!m(ua, this).get(e)?.hidden;
	}
	listen(e) {
		return m(da, this).add(e), () => void m(da, this).delete(e);
	}
};
function ma(e) {
	let t = m(ua, this).get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set()
	};
	return m(ua, this).set(e, t), t;
}
function ha(e) {
	for (let t of [...m(da, this)]) t(e);
}
// client/src/gateway.ts
var ga = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
});
async function _a(e) {
	let { detail: t, refused: n } = await e.json().catch(() => ({}));
	return Object.assign(Error(`like counter: ${t ?? `the gateway answered ${e.status}`}`, { cause: e }), {
		detail: t,
		refused: n
	});
}
var eo = (e) => e.toISOString?.() ?? String(e), to = /* @__PURE__ */ new WeakMap(), no = /* @__PURE__ */ new WeakMap(), ro = /* @__PURE__ */ new WeakMap(), io = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakSet(), ao = class {
	constructor(e = "", t = 200, n) {
		v(this, w), O(this, "tickets", new pa()), f(this, to, void 0), f(this, no, void 0), f(this, ro, void 0), f(this, io, (e) => this.tickets.of(e)), h(to, this, sa(e)), h(no, this, t), h(ro, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = g) {
		let n = st(e, t), r = await p(w, this, oo).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.errorOf(e) ?? ot(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...ga(r)
		};
	}
	async history(e, t = {}) {
		st([e], g);
		let { window: n, from: r, to: i, tz: a } = t;
		return p(w, this, so).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: m(io, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return st([e], g), p(w, this, so).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: m(io, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return ra(await p(w, this, so).call(this, "videos/trending", {
			...e,
			window: na(e),
			of: ta(e)
		}));
	}
	async totals(e, t) {
		let n = await p(w, this, oo).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...ga(n)
		};
	}
	stream(e, t = "videos/likes") {
		return p(w, this, co).call(this, `${t}/stream?${ft(e, m(io, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return p(w, this, co).call(this, "videos/trending/stream", {
			window: na(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: ta(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return ut(e, m(no, this), m(io, this));
	}
};
async function oo(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, m(io, this).call(this, e)]));
		try {
			r.push(await p(w, this, so).call(this, `${e}?${ft(i, m(io, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: s = [] } = a, c = s.filter((e) => t.has(e));
			if (c.length === 0) throw a;
			for (let e of c) this.tickets.refuse(e, t.get(e), e === s[0] ? o : "it is missing, wrong or expired", !0);
			r.push(...await p(w, this, oo).call(this, e, i, n));
		}
	}
	return r;
}
async function so(e, t) {
	let n = m(ro, this), r = {
		...c(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(ia)
	}, i = await fetch(p(w, this, co).call(this, e, t), r);
	if (i.ok) return pt(i);
	throw await _a(i);
}
function co(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, eo(t)]]);
	return `${m(to, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var lo = 1e3, uo = /* @__PURE__ */ new WeakMap(), fo = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), po = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakSet(), mo = class {
	constructor(e) {
		v(this, D), f(this, uo, void 0), f(this, fo, /* @__PURE__ */ new Set()), f(this, T, new ur({
			wanted: () => m(fo, this).size > 0,
			begin: () => p(D, this, ho).call(this),
			end: () => p(D, this, go).call(this),
			url: () => m(uo, this).url,
			events: {
				feed_state: ({ stale: e }) => p(D, this, ts).call(this, e),
				trending: (e) => p(D, this, es).call(this, e)
			},
			silent: () => p(D, this, ts).call(this, !0),
			poll: () => void p(D, this, _o).call(this),
			lowPriority: !0
		})), f(this, po, new rt()), f(this, E, void 0), h(uo, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return m(E, this) && t(m(E, this)), m(fo, this).add(t), m(T, this).update(), () => {
			m(fo, this).delete(t), m(T, this).update();
		};
	}
};
function ho() {
	m(T, this).opened || m(T, this).pollLater(m(T, this).open() ? lo : 0);
}
function go() {
	m(fo, this).size === 0 && h(E, this, void 0);
}
async function _o() {
	if (m(T, this).works && m(E, this) || m(po, this).waits) return;
	let e = m(E, this);
	try {
		let t = await m(uo, this).request();
		m(po, this).worked(), m(T, this).opened && (!m(T, this).works || m(E, this) === e) && p(D, this, ns).call(this, t);
	} catch (e) {
		m(po, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), m(T, this).works || p(D, this, ts).call(this, !0);
	}
}
function es(e) {
	p(D, this, ns).call(this, ra(e));
}
function ts(e) {
	m(E, this) && p(D, this, ns).call(this, {
		...m(E, this),
		stale: e
	});
}
function ns({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(m(E, this))) {
		h(E, this, r);
		for (let e of [...m(fo, this)]) e(r);
	}
}
// client/src/windows.ts
var rs = {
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
}, is = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), as = /* @__PURE__ */ new WeakMap(), os = /* @__PURE__ */ new WeakMap(), ss = class extends ai {
	constructor(...e) {
		super(...e), f(this, as, -1e400), f(this, os, void 0);
	}
	fresh(e, t) {
		!e && t && h(as, this, Math.max(m(as, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + m(as, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (m(os, this) ?? h(os, this, setTimeout(() => {
			h(os, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(m(os, this)), h(os, this, void 0);
	}
}, 
// client/src/index.ts
cs = (e) => console.error(e), ls = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), us = /* @__PURE__ */ new WeakMap(), ds = /* @__PURE__ */ new WeakMap(), fs = /* @__PURE__ */ new WeakMap(), ps = /* @__PURE__ */ new WeakMap(), ms = /* @__PURE__ */ new WeakSet(), hs = class extends ao {
	constructor(...e) {
		super(...e), v(this, ms), f(this, us, new ss({
			counts: (e, t) => p(ms, this, gs).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: rs,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), f(this, ds, new ai({
			counts: (e, t, n) => p(ms, this, _s).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...rs,
				totals: ls
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => m(fs, this) ? this.stream(e, "totals") : this.stream(e)
		})), f(this, fs, !0), f(this, ps, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = cs) {
		return m(us, this).follow(e, t, n);
	}
	followTotals(e, t, n = cs, { live: r = !0 } = {}) {
		return m(ds, this).follow(e, t, n, r);
	}
	refresh(e) {
		return m(ds, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [m(us, this), m(ds, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = m(ps, this).get(n) ?? new mo(i);
		return m(ps, this).set(n, a), a.follow(t);
	}
};
async function gs(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(is)
	};
}
async function _s(e, t, n) {
	try {
		if (m(fs, this)) return ls(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await p(ms, this, gs).call(this, e, t);
	return h(fs, this, !1), r;
}
// client/src/counters.ts
var n = globalThis, ec = n[Symbol.for("like-counter 2")] ??= /* @__PURE__ */ new Map();
function tc(e) {
	let t = sa(e), n = ec.get(t) ?? new hs(t);
	return ec.set(t, n), n;
}
// client/src/no-gateway.ts
var nc = (e) => [
	void 0,
	200,
	403,
	404
].includes(e), rc = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
ic, ac = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", oc = ({ cause: e, name: t }) => e instanceof Response ? nc(e.status) : t !== "Error", sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakMap(), dc = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakSet(), r = class extends s {
	constructor(...e) {
		super(...e), v(this, k), f(this, sc, void 0), f(this, cc, {}), f(this, lc, {}), f(this, uc, void 0), f(this, dc, void 0);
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
	connectedCallback() {
		re(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || l(this, ac, ne(), te("span", "count"), document.createElement("i")), p(k, this, fc).call(this);
	}
	disconnectedCallback() {
		m(sc, this)?.call(this), h(sc, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && h(uc, this, se(n)), m(sc, this) && (e === "video" || e === "gateway" || e === "live" ? p(k, this, fc).call(this) : e === "ticket" ? p(k, this, pc).call(this) : n !== t && p(k, this, mc).call(this, m(lc, this)));
	}
};
function fc() {
	m(sc, this)?.call(this);
	let e = ie(this, m(dc, this)), t = sa(this.gateway ?? ic.gatewayOf(this)), n = tc(t), r = m(cc, this);
	h(cc, this, {
		id: e,
		counter: n
	}), p(k, this, pc).call(this), r.id !== void 0 && e !== r.id && h(uc, this, void 0), p(k, this, mc).call(this, e === r.id && n === r.counter ? m(lc, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => p(k, this, mc).call(this, e), (e) => {
		p(k, this, mc).call(this, {
			...m(lc, this),
			stale: (m(lc, this).total ?? m(uc, this)) !== void 0,
			error: e
		}), me(this, e, oc(e) ? rc(t) : void 0);
	}, { live: !oe(this, "live") }), a = e === void 0 ? void 0 : fe(this, () => n.prefer(e));
	h(sc, this, () => {
		i(), a?.();
	});
}
function pc() {
	queueMicrotask(() => {
		let { id: e, counter: t } = m(cc, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function mc(e) {
	pe(this, e.error, m(lc, this).error);
	let { total: t = m(uc, this), stale: n, error: r } = h(lc, this, e), [i, a] = this.shadowRoot.querySelectorAll("span, i");
	i.textContent = le(this, t), a.textContent = t === void 0 ? "" : ` ${p(k, this, hc).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), d(this, "error", r?.message);
}
function hc(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ce(this)).select(e)}`) ?? t;
}
ic = r, O(r, "observedAttributes", [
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
]), O(r, "gatewayOf", () => ""), r.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), e("like-counter", r);
var gc = 6e4, _c = 5e3, el = {
	first: 500,
	last: 3e4
}, tl = 6e4, nl = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), rl = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), il = /* @__PURE__ */ new WeakMap(), al = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), ol = /* @__PURE__ */ new WeakMap(), sl = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), ul = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakMap(), dl = /* @__PURE__ */ new WeakMap(), fl = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakSet(), pl = class e {
	constructor(e) {
		v(this, z), f(this, nl, void 0), f(this, j, void 0), f(this, M, void 0), f(this, N, 0), f(this, P, "idle"), f(this, rl, void 0), f(this, F, void 0), f(this, il, void 0), f(this, al, void 0), f(this, I, []), f(this, ol, 0), f(this, sl, 0), f(this, cl, !1), f(this, ll, 0), f(this, L, 0), f(this, ul, 0), f(this, R, []), f(this, dl, void 0), f(this, fl, void 0), h(nl, this, e);
	}
	get liked() {
		return m(P, this) === "await" ? m(rl, this).liked : m(P, this) === "write" ? m(M, this).liked : m(j, this);
	}
	get pending() {
		return m(P, this) !== "idle";
	}
	get unsent() {
		return m(P, this) === "write" && m(M, this).until ? m(M, this) : void 0;
	}
	get trace() {
		return {
			at: m(N, this),
			liked: this.liked,
			receipts: m(I, this),
			unanswered: m(P, this) === "write" || m(P, this) === "await"
		};
	}
	get watch() {
		let e = m(P, this) !== "write" && m(M, this)?.until;
		return {
			at: m(N, this),
			click: e ? m(M, this) : void 0,
			lost: m(R, this)
		};
	}
	get delayed() {
		return m(P, this) === "write" && m(cl, this);
	}
	get clickError() {
		return m(dl, this);
	}
	get readError() {
		return m(fl, this);
	}
	get due() {
		return m(F, this) ? 1e400 : m(P, this) === "await" ? Math.max(m(ll, this), m(rl, this).until) : m(P, this) === "write" ? m(ol, this) : m(ll, this);
	}
	busy(e) {
		return this.pending || m(R, this).some(({ until: t }) => e < t + _c);
	}
	assume(e) {
		m(j, this) ?? h(j, this, e);
	}
	press(e, t, n) {
		p(z, this, hl).call(this, {
			liked: e,
			at: Math.max(t, m(N, this) + 1),
			...n && { until: n }
		});
	}
	resume(e, t, n = !0) {
		p(z, this, ml).call(this, e.at) && (n && p(z, this, _l).call(this, {
			...e,
			until: t + gc
		}), p(z, this, hl).call(this, e));
	}
	recall({ at: e = 0, liked: t, receipts: n = [], unanswered: r }, i) {
		if (t !== void 0 && m(P, this) !== "write" && p(z, this, ml).call(this, e)) {
			if (h(N, this, e), h(M, this, void 0), h(dl, this, void 0), h(I, this, [.../* @__PURE__ */ new Set([...m(I, this), ...n])]), this.hear({}), r) {
				let n = Math.min(e, i);
				h(P, this, "await"), h(rl, this, {
					liked: t,
					at: e,
					until: n + _c
				}), p(z, this, _l).call(this, {
					liked: t,
					at: e,
					until: n + gc
				});
			} else h(j, this, t), h(P, this, m(I, this).length > 0 ? "verify" : "idle");
		}
	}
	join({ at: e, click: t, lost: n }) {
		for (let e of n) p(z, this, _l).call(this, e);
		m(P, this) === "write" || e < m(N, this) || (e > m(N, this) && h(M, this, void 0), !t || e === m(N, this) && m(dl, this) || (h(N, this, e), m(M, this) ?? h(M, this, t)));
	}
	leave(e, t = !1) {
		if (m(P, this) !== "write") return;
		let n = m(M, this);
		if (t && m(F, this)?.click === n) return;
		m(F, this) && p(z, this, _l).call(this, {
			...m(F, this).click,
			until: e + gc
		});
		let r = m(R, this).some(({ liked: e }) => e !== n.liked), i = m(L, this) === 0 && e >= m(sl, this);
		if (m(il, this)?.liked !== n.liked && (r || i)) return p(z, this, _l).call(this, {
			...n,
			until: e + gc
		}), h(il, this, n), n;
	}
	restored(t) {
		if (m(P, this) === "write" && !t) return this;
		let n = new e(m(nl, this));
		return h(j, n, this.liked), h(I, n, m(I, this)), this.pending && h(P, n, "verify"), n;
	}
	hurry() {
		h(ol, this, m(sl, this));
	}
	letGo() {
		m(M, this) && h(M, this, {
			liked: m(M, this).liked,
			at: m(M, this).at
		}), this.hurry();
	}
	hear({ click: e, receipt: t, lost: n }) {
		h(al, this, void 0), h(ll, this, 0), t && m(I, this).push(t), n && p(z, this, _l).call(this, n), e && (m(F, this) && m(F, this).click.liked !== e.liked && (m(F, this).crossed = !0), e.at > m(N, this) || e.at === m(N, this) && (e.liked || !m(M, this)?.liked) ? (h(N, this, e.at), h(M, this, e), h(j, this, e.liked), h(dl, this, void 0), h(L, this, 0), m(F, this) || h(P, this, "idle")) : m(M, this) && m(M, this).liked !== e.liked && p(z, this, tu).call(this));
	}
	next(e) {
		var t;
		if (!(e < this.due)) return m(P, this) === "write" ? (h(L, this, (t = m(L, this), ++t)), h(il, this, m(M, this)), h(F, this, {
			click: m(M, this),
			covers: m(I, this).length,
			crossed: !1
		}), { write: m(M, this) }) : (h(ll, this, 1e400), h(al, this, { after: m(I, this)[0] }));
	}
	wrote(e, t) {
		let { click: n, covers: r, crossed: i } = m(F, this), a = n.liked === m(M, this).liked;
		if (h(F, this, void 0), h(il, this, void 0), h(ll, this, h(ul, this, 0)), h(cl, this, typeof e != "string"), typeof e == "string") return m(I, this).splice(0, r, e), h(j, this, n.liked), a && !i && h(P, this, "verify"), {
			click: a ? m(M, this) : n,
			receipt: e
		};
		let { retryAfter: o = 1e400 } = e, s = t + o < (m(M, this).until ?? 0), c = a && !s && (o > tl || m(L, this) >= 5);
		return (s || o <= tl) && (h(sl, this, t + o), h(ol, this, t + (c ? o : p(z, this, nu).call(this, m(L, this), o)))), c && (h(cl, this, !1), h(P, this, "idle"), h(M, this, void 0), h(dl, this, e)), o < 1e400 && e.status !== 429 ? { lost: p(z, this, _l).call(this, {
			...n,
			until: t + gc
		}) } : void 0;
	}
	read(e, t, n, r) {
		return e === m(al, this) && (h(al, this, void 0), h(fl, this, t instanceof A ? t : void 0), t instanceof A ? p(z, this, eu).call(this, t.retryAfter, r) : t.stale && !e.after ? (m(j, this) ?? h(j, this, t.liked), p(z, this, eu).call(this, 0, r)) : (h(ul, this, 0), m(I, this).shift(), t.abandoned && m(I, this).length === 0 && t.liked !== m(j, this) && h(dl, this, new A("failed", "the click could not be confirmed")), m(I, this).length === 0 ? p(z, this, gl).call(this, t.liked, n, r) : h(ll, this, 0)), !0);
	}
};
function ml(e) {
	return e > m(N, this) || e === m(N, this) && m(P, this) === "await";
}
function hl(e) {
	h(N, this, e.at), h(M, this, e), h(L, this, 0), this.hurry(), p(z, this, tu).call(this);
}
function gl(e, t, n) {
	let r = m(M, this)?.liked === !e;
	h(j, this, e);
	let i = m(R, this).some((n) => n.liked === e && n.at <= m(N, this) && t < n.until + 6e4);
	if (h(R, this, m(R, this).filter(({ until: e }) => t < e)), r && i && (m(L, this) < 5 || n < (m(M, this).until ?? 0))) return h(ol, this, Math.max(m(ol, this), n + p(z, this, nu).call(this, m(L, this), 0))), p(z, this, tu).call(this);
	r && !e && this.pending && h(dl, this, new A("refused", "the like was not counted; the viewer may be at a limit")), r || h(L, this, 0), m(R, this).some((t) => t.liked !== e) && h(ll, this, n + _c), h(P, this, "idle");
}
function _l(e) {
	return m(R, this).some(({ liked: t, until: n }) => t === e.liked && n > e.until) || h(R, this, [...m(R, this).filter(({ liked: t }) => t !== e.liked), e]), e;
}
function eu(e, t) {
	var n;
	(h(ul, this, (n = m(ul, this), ++n)) >= 5 || e === void 0) && h(P, this, "idle"), e !== void 0 && h(ll, this, t + p(z, this, nu).call(this, m(ul, this), Math.min(e, tl)));
}
function tu() {
	h(P, this, "write"), h(al, this, h(dl, this, void 0));
}
function nu(e, t) {
	return Math.max(t, Math.min(el.first * 2 ** (e - 1), el.last)) * (1 + m(nl, this).call(this) / 2);
}
// client/src/count.ts
var ru = 1e4, iu = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), au = /* @__PURE__ */ new WeakMap(), ou = /* @__PURE__ */ new WeakMap(), su = /* @__PURE__ */ new WeakSet(), cu = class {
	constructor() {
		v(this, su), f(this, iu, void 0), f(this, B, void 0), f(this, V, void 0), f(this, au, !1), f(this, ou, void 0);
	}
	get held() {
		return m(V, this) === void 0 ? void 0 : {
			others: m(B, this),
			until: m(V, this)
		};
	}
	get due() {
		return m(V, this) ?? 1e400;
	}
	hold(e) {
		m(B, this) ?? h(B, this, p(su, this, lu).call(this, e) ?? m(ou, this)?.others), h(V, this, 1e400);
	}
	mark(e) {
		m(ou, this) ?? h(ou, this, { others: m(B, this) ?? p(su, this, lu).call(this, e) });
	}
	checked(e) {
		e && m(ou, this) && this.hold(void 0), h(ou, this, void 0);
	}
	resume({ others: e, until: t }) {
		m(B, this) ?? h(B, this, m(ou, this)?.others), h(V, this, Math.max(m(V, this) ?? 0, t)), e !== void 0 && (h(B, this, Math.max(m(B, this) ?? e, e)), h(au, this, !0));
	}
	release() {
		h(B, this, h(V, this, void 0)), h(au, this, !1);
	}
	update(e, t, n) {
		h(iu, this, e), m(V, this) !== void 0 && h(V, this, t ? 1e400 : Math.min(m(V, this), n + ru)), m(B, this) !== void 0 && e !== void 0 && (h(B, this, Math.max(m(B, this), e - 1)), m(au, this) || h(B, this, Math.min(m(B, this), e)));
	}
	agrees(e) {
		return m(B, this) !== void 0 && e !== void 0 && this.shown(e) === m(iu, this);
	}
	shown(e) {
		if (m(iu, this) === void 0) return;
		let t = +!!e;
		return Math.max(t, m(B, this) === void 0 || e === void 0 ? m(iu, this) : m(B, this) + t);
	}
};
function lu(e) {
	return m(iu, this) === void 0 || e === void 0 ? void 0 : m(iu, this) - Number(e);
}
// client/src/json.ts
function uu(e) {
	return JSON.stringify(e, function(e) {
		return this[e];
	});
}
// client/src/kept.ts
var du = /* @__PURE__ */ new WeakMap(), fu = class {
	constructor(e, t) {
		f(this, du, void 0), h(du, this, `like-button ${e} ${t} `);
	}
	get(e) {
		return pu((t) => JSON.parse(t.getItem(m(du, this) + e) ?? "")) ?? void 0;
	}
	set(e, t) {
		let n = m(du, this) + e;
		return !!pu((e) => (t === void 0 ? e.removeItem(n) : e.setItem(n, uu(t)), !0));
	}
	sift(e) {
		return this.names().flatMap((t) => {
			let n = this.get(t);
			return n && e(n) ? [n] : (this.set(t), []);
		});
	}
	names() {
		return (pu((e) => [...Array(e.length).keys()].map((t) => e.key(t) ?? "")) ?? []).filter((e) => e.startsWith(m(du, this))).map((e) => e.slice(m(du, this).length));
	}
}, pu = (e) => c(() => _ && e(localStorage)), mu = 36e5, hu = /* @__PURE__ */ new WeakMap(), gu = class {
	constructor(e, t) {
		f(this, hu, void 0), h(hu, this, new fu(e, "count")), this.prune(t - mu);
	}
	ids() {
		return m(hu, this).names();
	}
	get(e) {
		return m(hu, this).get(e);
	}
	set(e, t, n, r) {
		let i = this.get(e), a = i && r < i.until;
		a && t < (i.at ?? 0) || (n ? m(hu, this).set(e, n) : a && m(hu, this).set(e, {
			...i,
			until: r
		}));
	}
	receipt(e) {
		let t = this.ids().flatMap((e) => this.get(e) ?? []).filter(({ until: t }) => e < t);
		return t.sort((e, t) => (e.at ?? 0) - (t.at ?? 0)), t.flatMap(({ receipts: e }) => e ?? []).pop();
	}
	prune(e) {
		m(hu, this).sift(({ until: t }) => e < t);
	}
}, _u = 1e4, ed = /* @__PURE__ */ new WeakMap(), td = /* @__PURE__ */ new WeakSet(), nd = class {
	constructor(e) {
		v(this, td), f(this, ed, void 0), h(ed, this, new fu(e, "click"));
	}
	put(e) {
		return p(td, this, rd).call(this, e) || m(ed, this).set(sd(e), e);
	}
	remove(e) {
		p(td, this, rd).call(this, e) || m(ed, this).set(sd(e));
	}
	all(e) {
		return m(ed, this).sift(({ who: t, click: n, left: r }) => n && e < (t ? n.until ?? 0 : (r ?? n.at) + _u));
	}
};
function rd(e) {
	return (m(ed, this).get(sd(e))?.click?.at ?? 0) > e.click.at;
}
var id = /* @__PURE__ */ new WeakMap(), ad = class {
	constructor(e) {
		f(this, id, void 0), h(id, this, new fu(e, "watch"));
	}
	get(e, t) {
		let n = m(id, this).get(sd(e));
		return n && od(n, t) ? {
			...n,
			lost: n.lost.filter(({ until: e }) => t < e)
		} : void 0;
	}
	set(e, t, n) {
		m(id, this).set(sd(e), od(t, n) ? {
			...e,
			...t
		} : void 0);
	}
	forget(e) {
		m(id, this).sift(({ who: t }) => t !== e);
	}
	contested(e) {
		return m(id, this).sift((t) => od(t, e)).filter(({ click: e, lost: t }) => e && t.some(({ liked: t }) => t !== e.liked));
	}
}, od = (e, t) => !!c(() => e.lost.some(({ until: e }) => t < e)), sd = ({ who: e, id: t }) => uu([e, t]);
// client/src/token.ts
function cd(e) {
	try {
		let t = JSON.parse(atob(e.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
		return t instanceof Object ? t : void 0;
	} catch {}
}
var ld = /* @__PURE__ */ new Set([
	"exp",
	"iat",
	"nbf",
	"jti",
	"nonce"
]);
function ud(e) {
	let t = cd(e);
	if (!t) throw new A("failed", "the function `token` returned something other than a JWT");
	return String(t.sub ?? uu(Object.entries(t).filter(([e]) => !ld.has(e))));
}
var dd = 864e5, 
// client/src/guest.ts
fd = "\0guest", pd = 864e5, md = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), hd = /* @__PURE__ */ new WeakMap(), gd = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakSet(), _d = class {
	constructor(e) {
		v(this, U), f(this, md, void 0), f(this, H, void 0), f(this, hd, void 0), f(this, gd, !1), h(md, this, e), h(H, this, new fu(e.gateway, "guest"));
	}
	get exists() {
		return !!(rf.call(p(U, this)) ?? p(U, this, af).call(this));
	}
	get possible() {
		return this.exists || m(H, this).set("probe", "0".repeat(64)) && m(H, this).set("probe");
	}
	async request(e, t, n) {
		let r = p(U, this, af).call(this);
		try {
			if (r) return await p(U, this, nf).call(this, "pass", r.token, e, t);
		} catch (e) {
			if (e.status !== 401 || !(rf.call(p(U, this)) ?? n)) throw e;
		}
		if (!rf.call(p(U, this)) && !m(H, this).set("secret", of())) throw new A("failed", "the browser's storage is full");
		(n || !m(hd, this)) && h(hd, this, p(U, this, tf).call(this, n, void 0, n && /\?.*/.exec(t)?.[0]).finally(() => h(hd, this, void 0)));
		let { token: i, receipt: a } = await m(hd, this);
		return n ? { receipt: a } : p(U, this, nf).call(this, "pass", i, e, t);
	}
	fetchToken() {
		m(gd, this) || !rf.call(p(U, this)) || p(U, this, af).call(this) || (h(gd, this, !0), p(U, this, tf).call(this).catch(() => void 0));
	}
	async renew() {
		let e = p(U, this, af).call(this);
		e && Date.now() >= e.since + pd && await p(U, this, tf).call(this, void 0, e.token);
	}
	async move(e, t) {
		let n = [...t && this.exists ? ["pass"] : [], ...m(H, this).names().filter((e) => e.startsWith("former "))];
		for (let t of n) await p(U, this, ef).call(this, t, e).catch((e) => e.status === 401 || g(e));
	}
};
async function ef(e, t) {
	let n = async (t, n) => {
		if (e === "pass" && this.exists) return this.request(t, n);
		let { token: r } = p(U, this, af).call(this, e) ?? g(new A("failed", "another tab has moved the guest", 0));
		return p(U, this, nf).call(this, e, r, t, n);
	}, r, i = (e) => n("GET", `/likes?${new URLSearchParams({
		...e && { after: e },
		...r && { cursor: r }
	})}`);
	for (;;) {
		let { likes: a, cursor: o, stale: s } = await i(p(U, this, af).call(this, e)?.receipt).catch((e) => e.status === 400 || e.status === 409 ? i() : g(e));
		if (a.length === 0 && s) throw new A("failed", "the guest's likes may be out of date", 0);
		if (a.length === 0) break;
		let c = !1;
		for (let { id: e, ticket: r } of a) await t(e, r) ? await n("DELETE", ca(e)) : c = !0;
		if (c && !o) return;
		c && (r = o);
	}
	r || (await n("DELETE", ""), m(H, this).set(e), e === "pass" && m(H, this).set("secret"));
}
async function tf(e, t, n = "") {
	let [r, i] = [rf.call(p(U, this)), p(U, this, af).call(this)], a = await m(md, this).send("POST", `/guests${n}`, t, r ? {
		secret: r,
		like: e
	} : void 0), [o, s] = [p(U, this, af).call(this), ud(a.token)];
	if (o && o.token !== i?.token && !a.receipt) return { token: o.token };
	let c = o && ud(o.token) === s;
	return (!o || c || m(H, this).set(`former ${ud(o.token)}`, o)) && (m(H, this).set("pass", {
		...c && o,
		...a,
		since: Date.now()
	}), m(H, this).set(`former ${s}`)), a;
}
async function nf(e, t, n, r) {
	let i = await m(md, this).send(n, `/viewers/me${r}`, t), [a, { receipt: o }] = [p(U, this, af).call(this, e), i];
	return o && a && ud(a.token) === ud(t) && m(H, this).set(e, {
		...a,
		receipt: o
	}), i;
}
function rf() {
	return m(H, this).get("secret");
}
function af(e = "pass") {
	return m(H, this).get(e);
}
var of = () => [...crypto.getRandomValues(/* @__PURE__ */ new Uint8Array(16))].map((e) => e.toString(16).padStart(2, "0")).join(""), 
// client/src/pairs.ts
sf = 36e5, cf = /* @__PURE__ */ new WeakMap(), lf = /* @__PURE__ */ new WeakMap(), uf = class {
	constructor(e) {
		O(this, "receipt", void 0), f(this, cf, void 0), f(this, lf, /* @__PURE__ */ new Map()), h(cf, this, e);
	}
	forget() {
		this.receipt = void 0, m(lf, this).clear();
	}
	abandoned(e, t) {
		return t - (m(lf, this).get(e) ?? t) >= sf;
	}
	async write(e, t, n) {
		let r = e === "PUT" ? t : void 0, { receipt: i } = await m(cf, this).request(e, t ? ca(t) + ((e) => e ? `?ticket=${encodeURIComponent(e)}` : "")(r && n) : "", r);
		if (typeof i != "string") throw new A("failed", "the answer of the API has no receipt");
		return this.keep(i);
	}
	keep(e) {
		return m(lf, this).set(e, Date.now()), this.receipt = e;
	}
	async check(e, t) {
		let { liked: n, stale: r } = await this.get(ft(e), t);
		if (!Array.isArray(n)) throw new A("failed", "the answer of the gateway has no list of videos");
		return {
			liked: n,
			stale: r
		};
	}
	async get(e, t) {
		if (!t) return m(cf, this).request("GET", `/likes?${e}`);
		let n = Date.now();
		try {
			let n = await m(cf, this).request("GET", `/likes?${e}&after=${encodeURIComponent(t)}`);
			return m(lf, this).delete(t), n;
		} catch (r) {
			let { status: i, message: a } = r;
			if (i !== 400 && i !== 409) throw r;
			if (i === 409 && n - (m(lf, this).get(t) ?? -1e400) < sf) throw new A("failed", a, 0, i);
			return this.get(e, void 0);
		}
	}
}, 
// client/src/site.ts
df = /* @__PURE__ */ new WeakMap(), ff = /* @__PURE__ */ new WeakMap(), pf = /* @__PURE__ */ new WeakMap(), mf = /* @__PURE__ */ new WeakMap(), hf = /* @__PURE__ */ new WeakSet(), gf = class {
	constructor(e = "", t) {
		v(this, hf), O(this, "gateway", void 0), f(this, df, void 0), f(this, ff, void 0), f(this, pf, void 0), f(this, mf, void 0), this.gateway = sa(e), h(df, this, t);
	}
	prepare() {
		m(df, this) === void 0 && p(hf, this, _f).call(this).catch(() => void 0);
	}
	expire() {
		h(pf, this, void 0);
	}
	async guests(e) {
		if (!e) return !!(await p(hf, this, _f).call(this).catch((e) => m(mf, this) ?? g(e))).guests;
		m(ff, this) ?? h(ff, this, oa(`${this.gateway}/config.json`, { cache: "force-cache" }));
		let t = await m(ff, this).catch(() => p(hf, this, _f).call(this));
		return !!(m(mf, this) ?? h(mf, this, t)).guests;
	}
	async send(e, t, n, r) {
		if (e === "GET") return oa(this.gateway + t, { method: e }, n);
		this.prepare();
		let i = m(df, this) ?? (m(mf, this) ?? await p(hf, this, _f).call(this)).api;
		return oa(sa(i) + t, {
			method: e,
			keepalive: !0,
			...r && { body: JSON.stringify(r) }
		}, n).catch(async (e) => {
			if (m(df, this) !== void 0) throw e;
			this.expire();
			let t = p(hf, this, _f).call(this).then((e) => e.api !== i, () => !1);
			throw e.retryAfter === void 0 && await t ? new A("failed", "the API has moved", 0) : e;
		});
	}
};
function _f() {
	return m(pf, this) ?? h(pf, this, oa(`${this.gateway}/config.json`, { cache: "no-cache" }).then((e) => h(mf, this, e), (e) => (this.expire(), g(e))));
}
// client/src/session.ts
var ep = 1e4, tp = /* @__PURE__ */ new WeakMap(), np = /* @__PURE__ */ new WeakMap(), rp = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), ip = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), ap = /* @__PURE__ */ new WeakMap(), op = /* @__PURE__ */ new WeakMap(), sp = /* @__PURE__ */ new WeakMap(), cp = /* @__PURE__ */ new WeakMap(), lp = /* @__PURE__ */ new WeakMap(), up = /* @__PURE__ */ new WeakSet(), dp = class {
	constructor(e, t, n) {
		v(this, up), O(this, "gateway", void 0), O(this, "who", void 0), f(this, tp, void 0), f(this, np, void 0), f(this, rp, void 0), f(this, W, void 0), f(this, ip, void 0), f(this, G, void 0), f(this, ap, void 0), f(this, op, !1), f(this, sp, !0), f(this, cp, !1), f(this, lp, 0), h(ip, this, new gf(e.gateway, e.api)), this.gateway = m(ip, this).gateway, h(tp, this, e), h(np, this, t), h(rp, this, n), h(W, this, new _d(m(ip, this)));
	}
	async insist() {
		if (h(sp, this, !1), this.expire(), await this.identify(), this.who === null) throw this.gone();
	}
	expire() {
		m(ip, this).expire(), h(G, this, void 0), clearTimeout(m(ap, this));
	}
	reset() {
		this.expire(), p(up, this, mp).call(this, void 0);
	}
	async identify() {
		for (;;) {
			let e = m(G, this) ?? h(G, this, p(up, this, pp).call(this, p(up, this, fp).call(this))), t = await e.catch((e) => new A("failed", `no token: ${String(e)}`, 0));
			if (e === m(G, this) || m(G, this) === void 0 && t instanceof A) {
				if (t instanceof A) throw this.expire(), t;
				return p(up, this, mp).call(this, m(tp, this).name ?? (t === "\0guest" ? "\0guest" : t ? ud(t) : null)), t;
			}
		}
	}
	async request(e, t, n) {
		let r = m(lp, this), i = () => {
			if (this.who === null || r !== m(lp, this)) throw this.gone();
		};
		for (let r = !0;; r = !1) {
			let a = await this.identify(), [o, s] = [m(G, this), this.who === fd];
			if (i(), s && !m(W, this).exists && e === "GET") return {
				liked: [],
				likes: [],
				as_of: (/* @__PURE__ */ new Date()).toISOString(),
				stale: !1
			};
			m(rp, this).call(this) && m(ip, this).prepare();
			let c = `/viewers/${encodeURIComponent(m(tp, this).name ?? "me")}`, l = await (s ? m(W, this).request(e, t, n) : m(ip, this).send(e, c + t, a)).catch((e) => e);
			if (i(), !(l instanceof A)) return l;
			if (s && l.status === 404 && await this.insist(), l.status !== 401 || !r || !a || s) throw l;
			o === m(G, this) && (h(op, this, !0), this.expire());
		}
	}
	prepareUnlike() {
		this.who === "\0guest" && m(W, this).fetchToken();
	}
	async adoptGuest(e) {
		let t = this.who === fd;
		t && await m(W, this).renew().catch(() => void 0), await m(W, this).move(e, !t);
	}
	gone() {
		if (this.who !== null) return new A("failed", "the viewer has changed");
		let e = new A("signed-out", "nobody is signed in");
		if (m(tp, this).token) return e;
		let t = m(W, this).possible ? `COUNTER_GUESTS=on at ${this.gateway || "the gateway"}` : "localStorage";
		return e.remedy = m(cp, this) ? rc(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${t}`, e;
	}
};
async function fp() {
	let e = m(op, this);
	h(op, this, !1);
	let t = await new Promise((t, n) => {
		let r = setTimeout(n, ia, "the function did not answer in time");
		(async () => m(tp, this).token?.(e))().then(t, n).finally(() => clearTimeout(r));
	});
	if (t || m(tp, this).name !== void 0 || !m(W, this).possible) return t;
	let { exists: n } = m(W, this);
	return h(cp, this, !1), await m(ip, this).guests(m(sp, this) && !n).catch((e) => (h(cp, this, nc(e.status)), m(cp, this) && !m(tp, this).token && o("warn", rc(this.gateway)), n || e.status !== 404 && g(e))) ? fd : t;
}
function pp(e) {
	let t = () => {
		if (_?.hidden || !m(rp, this).call(this)) return this.expire();
		let t = p(up, this, fp).call(this);
		t.then(() => {
			e === m(G, this) && (h(G, this, p(up, this, pp).call(this, t)), this.identify().catch(() => void 0));
		}, () => n(ep));
	}, n = (n) => {
		_ && e === m(G, this) && h(ap, this, setTimeout(t, n));
	};
	return e.then((e) => e && e !== "\0guest" && n(function(e, t) {
		let { exp: n, iat: r } = cd(e) ?? {};
		if (typeof n != "number") return dd;
		let [i, a] = [n * 1e3 - t, typeof r == "number" ? (n - r) * 1e3 : void 0];
		return Math.min(dd, Math.max(1e3, .75 * (i > 0 ? Math.min(i, a ?? i) : a ?? 6e4)));
	}(e, Date.now())), () => void 0), e;
}
function mp(e) {
	var t;
	if (e === this.who && e !== void 0) return;
	let n = this.who !== void 0 || !e;
	n && h(lp, this, (t = m(lp, this), ++t)), this.who = e, m(np, this).call(this, n);
}
// client/src/video.ts
var hp = 36e5, gp = (e) => ({
	id: e,
	choice: new pl(Math.random),
	count: new cu(),
	since: Date.now(),
	followers: /* @__PURE__ */ new Set(),
	waiters: []
}), _p = ({ count: e, followers: t }) => !_?.hidden && [...t].some(({ counts: e }) => e) ? e.due : 1e400, em = ({ followers: e }) => [...e].some(({ counts: e, live: t }) => e && t);
function tm(e, t, n) {
	let { choice: r, count: i } = e;
	em(e) || i.hold(r.liked);
	let a = t.get(e.id);
	a && n === a.who && e.since < a.until && i.resume(a), i.hold(r.liked);
}
function nm(e, t, n) {
	e.count.release(), e.since = n, rm(e, t, void 0, n);
}
function rm(e, t, n, r) {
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
function im({ id: e, choice: t, count: n, likes: r, since: i }, a, o) {
	let s = a.get(e);
	s?.liked === void 0 || i < s.until || n.held || !r || a.set(e, t.trace.at, {
		...s,
		others: r.total - Number(s.liked)
	}, o);
}
function am(e, t, n, r, i) {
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
var om = 20, sm = 200, cm = 5e3, lm = 6e5, K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), um = /* @__PURE__ */ new WeakMap(), dm = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakMap(), fm = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), pm = /* @__PURE__ */ new WeakMap(), mm = /* @__PURE__ */ new WeakMap(), hm = /* @__PURE__ */ new WeakMap(), gm = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakSet(), _m = class {
	constructor(e = {}) {
		v(this, X), O(this, "counter", void 0), f(this, K, void 0), f(this, q, void 0), f(this, um, void 0), f(this, dm, void 0), f(this, J, void 0), f(this, fm, void 0), f(this, Y, /* @__PURE__ */ new Map()), f(this, pm, !1), f(this, mm, void 0), f(this, hm, void 0), f(this, gm, 1e400), h(K, this, new dp(e, (e) => p(X, this, ch).call(this, e), () => m(Y, this).size > 0)), h(q, this, new uf(m(K, this))), h(um, this, !!e.token || e.name !== void 0), h(dm, this, new nd(m(K, this).gateway)), h(J, this, new gu(m(K, this).gateway, Date.now())), h(fm, this, new ad(m(K, this).gateway)), this.counter = e.counter ?? tc(m(K, this).gateway), (m(dm, this).all(Date.now()).length !== 0 || m(fm, this).contested(Date.now()).length !== 0) && queueMicrotask(() => {
			m(um, this) && p(X, this, lh).call(this, void 0), p(X, this, sh).call(this);
		});
	}
	like(e) {
		return p(X, this, th).call(this, e, !0);
	}
	unlike(e) {
		return p(X, this, th).call(this, e, !1);
	}
	toggle(e) {
		return p(X, this, th).call(this, e, !m(Y, this).get(String(e))?.choice.liked, Date.now() + hp);
	}
	async check(e) {
		let t = [];
		for (let n of ut(st(e, g), sm)) t.push(...(await m(q, this).check(n, eh.call(p(X, this)))).liked);
		return t;
	}
	list({ limit: e, cursor: t } = {}) {
		return m(q, this).get(`${new URLSearchParams({
			...e && { limit: String(e) },
			...t && { cursor: t }
		})}`, eh.call(p(X, this)));
	}
	async erase() {
		let { who: e } = m(K, this);
		for (let e of m(Y, this).values()) e.choice.letGo(), p(X, this, Z).call(this, e);
		if (await Promise.all([...m(Y, this).values()].map(({ choice: e, waiters: t }) => e.pending && new Promise((e) => t.push(e)))), e !== void 0 && e !== m(K, this).who) throw m(K, this).gone();
		let t = {
			click: {
				liked: !1,
				at: Date.now()
			},
			receipt: await m(q, this).write("DELETE")
		};
		m(J, this).prune(Date.now());
		for (let e of m(J, this).ids()) p(X, this, nh).call(this, e);
		p(X, this, uh).call(this), p(X, this, fh).call(this, void 0, t), p(X, this, ph).call(this, void 0, t);
	}
	reset() {
		m(K, this).reset(), p(X, this, sh).call(this);
	}
	follow(e, t, { count: n = !0, live: r = !0, initial: i = {}, ticket: a } = {}) {
		let [o] = st([e], (e) => t({
			liked: void 0,
			total: void 0,
			stale: !1,
			pending: !1,
			signedOut: !1,
			error: e
		}));
		if (o === void 0) return () => void 0;
		this.counter.tickets.offer(o, a);
		let [s, c] = [p(X, this, nh).call(this, o), {
			changed: t,
			counts: n,
			live: r
		}], l = (e) => {
			Object.assign(s, e), p(X, this, Z).call(this, s);
		};
		s.followers.add(c), m(um, this) && m(K, this).who === null || s.choice.assume(i.liked), i.total !== void 0 && (s.likes ??= {
			total: i.total,
			stale: !1
		});
		let ee = this.counter.followTotals(n ? o : [], (e) => {
			let t = s.likes;
			t && e.total < t.total && (e.total <= 0 || t.stale) && s.choice.liked && s.choice.hear({}), l({
				likes: e,
				countError: void 0
			});
		}, (e) => l({ countError: e }), { live: r }), u = this.counter.tickets.listen((e) => e === o && p(X, this, Z).call(this, s));
		return p(X, this, Z).call(this, s), () => {
			ee(), u(), s.followers.delete(c), p(X, this, mh).call(this, Date.now() + om);
		};
	}
};
function eh() {
	return m(q, this).receipt ?? m(J, this).receipt(Date.now());
}
async function th(e, t, n) {
	let r = st([e], g)[0];
	m(K, this).who === null && await m(K, this).insist();
	let { choice: i, count: a, waiters: o } = p(X, this, nh).call(this, r);
	i.unsent && !t && m(K, this).prepareUnlike(), a.hold(i.liked), i.press(t, Date.now(), n);
	let s = new Promise((e) => o.push(e));
	p(X, this, gh).call(this);
	let c = await s;
	return c instanceof A ? g(c) : c;
}
function nh(e) {
	_ && !m(pm, this) && p(X, this, ih).call(this, _);
	let t = m(Y, this).get(e);
	return t || (t = gp(e), m(Y, this).set(e, t), p(X, this, rh).call(this, t)), t;
}
function rh(e) {
	let { who: t } = m(K, this), n = t === void 0 && !m(um, this) && m(J, this).get(e.id)?.who === "\0guest";
	{
		let r = m(J, this), i = n ? fd : t, { choice: a, count: o, presumed: s } = e;
		e.presumed = void 0, s && i && i !== s.who && !a.pending && o.release();
		let c = r.get(e.id);
		!c || e.since >= c.until || (i === c.who ? (o.resume(c), a.recall(c, Date.now())) : i === void 0 && c.liked !== void 0 && (o.resume(c), e.presumed = c));
	}
	let r = t && m(fm, this).get({
		who: t,
		id: e.id
	}, Date.now());
	r && e.choice.join(r);
}
function ih(e) {
	h(pm, this, !0);
	let t = () => c(() => {
		h(mm, this, new BroadcastChannel(`like-button ${m(K, this).gateway}`)), m(mm, this).onmessage = ({ data: { who: e, id: t, news: n } }) => {
			if (e === m(K, this).who) return n && p(X, this, ph).call(this, t, n);
			n || p(X, this, sh).call(this);
		};
	}), n = () => {
		for (let { choice: e, count: t } of m(Y, this).values()) t.mark(e.liked);
		if (e.hidden) return p(X, this, ah).call(this, !0);
		m(K, this).expire();
		for (let e of m(Y, this).values()) e.choice.hurry(), p(X, this, rh).call(this, e);
		p(X, this, ph).call(this, void 0, {});
	};
	t(), e.addEventListener("visibilitychange", n), addEventListener("online", n), addEventListener("pagehide", () => {
		p(X, this, ah).call(this), m(mm, this)?.close(), h(mm, this, void 0), p(X, this, hh).call(this);
		for (let e of m(Y, this).values()) im(e, m(J, this), Date.now());
		for (let { unsent: e } of m(Y, this).values()) e && !e.who && m(dm, this).put({
			...e,
			left: Date.now()
		});
	}), addEventListener("pageshow", ({ persisted: e }) => {
		e && (m(mm, this) || t(), n(), p(X, this, oh).call(this));
	});
}
function ah(e = !1) {
	let { who: t } = m(K, this);
	if (t) for (let [n, r] of m(Y, this)) {
		if (!r.choice.pending) continue;
		let i = r.choice.leave(Date.now(), e);
		i && p(X, this, _h).call(this, n, i.liked).catch(() => void 0), am(r, m(fm, this), t, this.counter.tickets.of(n), Date.now());
		for (let e of r.choice.watch.lost) p(X, this, fh).call(this, n, { lost: e });
	}
}
function oh() {
	for (let e of m(Y, this).values()) e.choice = e.choice.restored(e.handedOver), e.unsent = void 0, p(X, this, rh).call(this, e), p(X, this, Z).call(this, e);
	let { who: e } = m(K, this);
	e && p(X, this, lh).call(this, e), p(X, this, uh).call(this), m(K, this).identify().then(() => m(um, this) && m(K, this).who && p(X, this, lh).call(this, void 0), () => void 0);
}
function sh() {
	m(K, this).expire(), m(K, this).identify().catch(() => void 0);
}
function ch(e) {
	let { who: t } = m(K, this);
	if (t !== void 0 && p(X, this, fh).call(this), e) {
		m(q, this).forget();
		for (let e of m(Y, this).values()) {
			for (let t of e.waiters.splice(0)) t(m(K, this).gone());
			let { liked: t, pending: n } = e.choice;
			e.choice = new pl(Math.random), !m(um, this) && !n && e.choice.assume(t), e.unsent?.who && (e.unsent = void 0), e.count = new cu(), em(e) || e.count.mark(void 0);
		}
	}
	for (let e of m(Y, this).values()) p(X, this, rh).call(this, e), p(X, this, Z).call(this, e);
	t && (m(um, this) && p(X, this, lh).call(this, void 0), p(X, this, lh).call(this, t), p(X, this, uh).call(this), t !== "\0guest" && m(fm, this).forget(fd), p(X, this, dh).call(this, t));
}
function lh(e) {
	let t = Date.now();
	for (let n of m(dm, this).all(t).filter(({ who: t }) => t === e)) {
		this.counter.tickets.offer(n.id, n.ticket);
		let e = p(X, this, nh).call(this, n.id);
		n.who !== m(K, this).who && m(dm, this).remove(n), e.count.hold(void 0), e.choice.resume(n.click, t, n.who === m(K, this).who), p(X, this, Z).call(this, e);
	}
}
function uh() {
	for (let { who: e, id: t, ticket: n } of m(fm, this).contested(Date.now())) e === m(K, this).who && (this.counter.tickets.offer(t, n), p(X, this, Z).call(this, p(X, this, nh).call(this, t)));
}
async function dh(e, t = cm) {
	let n = await m(K, this).adoptGuest(async (t, n) => {
		if (e !== m(K, this).who) throw m(K, this).gone();
		let r = await m(q, this).write("PUT", t, e !== "\0guest" && n || this.counter.tickets.of(t)).catch((e) => e.status === 404 || i(e) ? void 0 : g(e));
		if (!r) return !1;
		p(X, this, fh).call(this, t, { receipt: r }), p(X, this, ph).call(this, t, { receipt: r });
		let { liked: a } = await m(q, this).check([t], r);
		return a.includes(t) || g(new A("refused", "the viewer may be at a limit", lm));
	}).catch((e) => e);
	e === m(K, this).who && (n?.retryAfter === void 0 ? e !== "\0guest" && p(X, this, lh).call(this, fd) : setTimeout(() => void p(X, this, dh).call(this, e, Math.min(2 * t, lm)), Math.max(n.retryAfter, t)));
}
function fh(e, t) {
	m(mm, this)?.postMessage({
		who: m(K, this).who,
		id: e,
		news: t
	});
}
function ph(e, t) {
	t.receipt && m(q, this).keep(t.receipt);
	for (let [n, r] of m(Y, this)) {
		if (e !== void 0 && e !== n) continue;
		let i = t.receipt && (e !== void 0 || r.choice.liked);
		i && t.click ? tm(r, m(J, this), m(K, this).who) : i && r.count.hold(void 0), r.choice.hear(t), p(X, this, Z).call(this, r);
	}
}
function Z(e) {
	let [{ choice: t, count: n }, { who: r }, a] = [
		e,
		m(K, this),
		Date.now()
	];
	n.update(e.likes?.total, t.pending, a), rm(e, m(J, this), r, a);
	let { tickets: o } = this.counter;
	r && am(e, m(fm, this), r, o.of(e.id), a), function(e, t, n, r) {
		let i = e.choice.unsent;
		(i !== e.unsent?.click || i && (n !== e.unsent?.who || r !== e.unsent?.ticket)) && (e.unsent && t.remove(e.unsent), e.unsent = i && {
			who: n,
			id: e.id,
			click: i,
			ticket: r
		}, e.handedOver = e.unsent && t.put(e.unsent));
	}(e, m(dm, this), m(um, this) ? r ?? void 0 : fd, o.of(e.id)), p(X, this, mh).call(this, Math.max(a + om, Math.min(t.due, _p(e)))), function(e, t, n) {
		let { choice: r, count: a, likes: o, countError: s, followers: c, presumed: l } = e, { liked: ee, pending: u, delayed: te, clickError: ne, readError: re } = r;
		if (!u) for (let t of e.waiters.splice(0)) t(ne ?? !!ee);
		let ie = a.shown(l && !u ? l.liked : ee), d = n ?? [
			ne,
			!t && re,
			s
		].find((e) => !!e && !i(e)), ae = {
			liked: ee,
			total: ie,
			stale: !!o && (o.stale || !!s),
			pending: u,
			delayed: te,
			signedOut: t,
			error: d
		};
		for (let e of [...c]) Object.entries(ae).every(([t, n]) => e.last?.[t] === n) || (e.last = ae, queueMicrotask(() => c.has(e) && e.changed(ae)));
	}(e, r === null, o.errorOf(e.id));
}
function mh(e) {
	e >= m(gm, this) || (p(X, this, hh).call(this), h(gm, this, e), h(hm, this, setTimeout(() => p(X, this, gh).call(this), e - Date.now())));
}
function hh() {
	clearTimeout(m(hm, this)), h(gm, this, 1e400);
}
function gh() {
	p(X, this, hh).call(this);
	let e = Date.now(), t = /* @__PURE__ */ new Map();
	for (let [n, r] of m(Y, this)) {
		let { choice: i, followers: a } = r;
		if (a.size === 0 && !i.busy(e)) {
			m(Y, this).delete(n);
			continue;
		}
		e >= _p(r) && p(X, this, eg).call(this, r);
		let s = i.next(e);
		s && "write" in s ? p(X, this, _h).call(this, n, s.write.liked).catch((e) => e).then((e) => {
			if (r.choice !== i) return;
			let t = i.wrote(e, Date.now());
			t && p(X, this, fh).call(this, n, t), _ && i.delayed && i.unsent && o("warn", e.message), p(X, this, Z).call(this, r);
		}) : s && t.set(s.after, (t.get(s.after) ?? /* @__PURE__ */ new Map()).set(n, s)), p(X, this, Z).call(this, r);
	}
	for (let [e, n] of t) for (let t of ut([...n.keys()], sm)) p(X, this, tg).call(this, t, n, e);
}
async function _h(e, t) {
	let { tickets: n } = this.counter, r = n.of(e);
	return m(q, this).write(t ? "PUT" : "DELETE", e, r).catch((t) => {
		throw i(t) ? (n.refuse(e, r, t.message.replace("like counter: ", ""), !1), n.errorOf(e) ?? new A("failed", "the ticket has changed", 0, t.status)) : t;
	});
}
async function eg(e) {
	let { id: t, choice: n, count: r } = e;
	if (em(e) && r.agrees(n.liked)) return nm(e, m(J, this), Date.now());
	if (r.hold(void 0), n.readError) return;
	let [{ receipt: i }, { liked: a }] = [m(q, this), n], o = await (this.counter.refresh?.(t) ?? !0), s = r === e.count && !e.choice.pending && a === e.choice.liked && i === m(q, this).receipt;
	o && s && nm(e, m(J, this), Date.now()), p(X, this, Z).call(this, e);
}
async function tg(e, t, n) {
	let r = Date.now(), i = await m(q, this).check(e, n).catch((e) => e), a = !!n && m(q, this).abandoned(n, r);
	for (let n of e) {
		let e = i instanceof A ? i : {
			liked: i.liked.includes(n),
			stale: i.stale,
			abandoned: a
		}, o = m(Y, this).get(n);
		if (!o) continue;
		let { choice: s, count: c, choice: { liked: l } } = o;
		s.read(t.get(n), e, r, Date.now()) && c.checked(!l != !s.liked), p(X, this, Z).call(this, o), c.held?.others === void 0 && _p(o) < 1e400 && this.counter.refresh?.(n);
	}
}
// client/src/default-viewers.ts
var ng = globalThis, rg = ng[Symbol.for("like-button viewers 1")] ??= /* @__PURE__ */ new Map();
function ig(e) {
	let t = sa(c(() => new URL(e || "/", globalThis.document?.baseURI)) ?? e), n = rg.get(t) ?? new _m({ gateway: t });
	return rg.set(t, n), n;
}
var ag = 1e4, og = 4, sg = /* @__PURE__ */ new WeakMap(), cg = /* @__PURE__ */ new WeakMap(), lg = /* @__PURE__ */ new WeakMap(), ug = /* @__PURE__ */ new WeakMap(), dg = /* @__PURE__ */ new WeakSet(), fg = class {
	constructor(e) {
		v(this, dg), O(this, "region", te("div", "status")), f(this, sg, te("span", "message")), f(this, cg, void 0), f(this, lg, void 0), f(this, ug, 0), h(cg, this, e), this.region.setAttribute("role", "status"), this.region.append(m(sg, this));
	}
	say(e) {
		if (clearTimeout(m(lg, this)), m(ug, this) && cancelAnimationFrame(m(ug, this)), m(sg, this).textContent = "", !e) return m(sg, this).removeAttribute("popover");
		h(lg, this, setTimeout(() => this.say(""), ag)), "showPopover" in m(sg, this) && getComputedStyle(m(sg, this)).position === "fixed" && p(dg, this, pg).call(this), m(sg, this).textContent = e;
	}
};
function pg() {
	let e = m(sg, this);
	if (h(ug, this, requestAnimationFrame(() => p(dg, this, pg).call(this))), !e.isConnected) return;
	e.popover ??= "manual", e.matches(":popover-open") || e.showPopover();
	let { left: t, right: n, top: r, bottom: i } = m(cg, this).getBoundingClientRect(), { direction: a, marginTop: o } = getComputedStyle(e), [s, c] = [e.offsetWidth, e.offsetHeight + 2 * parseFloat(o)], l = Math.min(a === "rtl" ? n - s : t, document.documentElement.clientWidth - s - og);
	e.style.setProperty("--x", `${Math.max(og, l)}px`), e.style.setProperty("--y", `${i + c > innerHeight ? Math.max(0, r - c) : i}px`);
}
// client/src/like-button-element.ts
var mg = ":host{position:relative;display:inline-flex;flex-wrap:wrap;align-items:center;column-gap:.6em}:host([hidden]),span:empty{display:none!important}button{position:relative;display:flex;align-items:center;gap:.4em;min-height:2.5em;padding:0;padding-inline:.8em 1em;font:inherit;color:inherit;background:var(--like-background,none);border:1px solid;border-color:color-mix(in srgb,currentColor 50%,#0000);border-radius:var(--like-radius,2em);cursor:pointer;touch-action:manipulation}button:has(+:not(:empty)):after{content:\"\";position:absolute;inset:0;inset-inline-end:-.7em}button:hover:where(:enabled){border-color:currentColor}button:disabled{opacity:.5;cursor:default}:host([delayed]) button{border-style:dashed}button:focus-visible{outline:2px solid;outline-offset:2px}svg{width:1.15em;height:1.15em;fill:none;stroke:currentColor;stroke-width:2}[aria-pressed=true] svg{color:var(--like-color,#d6336c);fill:currentColor}[part=count]{font-variant-numeric:tabular-nums}:host([stale]) [part=count]{opacity:.6}[part=message]{position:absolute;z-index:1;inset:100% auto auto;inset-inline-start:0;width:max-content;max-width:min(18em,45vw);margin:.3em 0;padding:.3em .6em;font-size:.875em;white-space:normal;color:CanvasText;background:Canvas;border:1px solid GrayText;border-radius:.4em;pointer-events:none;unicode-bidi:plaintext}@supports selector(:popover-open){[part=message]{position:fixed}}[part=message][popover]{inset:var(--y,0) auto auto var(--x,0)}@media(prefers-reduced-motion:no-preference){svg{transition:scale .2s}button:enabled:active svg{scale:.75}}@media(forced-colors:active){[aria-pressed=true] svg{color:Highlight}}", hg = {
	delayed: "Not sent yet. It will be sent later.",
	failed: "Not saved. Try again.",
	refused: "This like was not counted.",
	"signed-out": "Sign in to like.",
	ticket: "Reload the page to like."
}, gg = /* @__PURE__ */ new Set(), _g, e_ = /* @__PURE__ */ new WeakMap(), t_ = /* @__PURE__ */ new WeakMap(), n_ = /* @__PURE__ */ new WeakMap(), r_ = /* @__PURE__ */ new WeakMap(), i_ = /* @__PURE__ */ new WeakMap(), a_ = /* @__PURE__ */ new WeakMap(), o_ = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakMap(), s_ = /* @__PURE__ */ new WeakMap(), c_ = /* @__PURE__ */ new WeakMap(), l_ = /* @__PURE__ */ new WeakMap(), u_ = /* @__PURE__ */ new WeakMap(), d_ = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), f_ = class extends s {
	constructor(...e) {
		super(...e), v(this, $), f(this, e_, void 0), f(this, t_, void 0), f(this, n_, void 0), f(this, r_, {}), f(this, i_, {}), f(this, a_, !1), f(this, o_, {}), f(this, Q, {}), f(this, s_, !1), f(this, c_, !1), f(this, l_, void 0), f(this, u_, void 0), f(this, d_, void 0);
	}
	static get viewer() {
		return _g;
	}
	static set viewer(e) {
		_g = e;
		for (let e of gg) p($, e, g_).call(e);
	}
	get viewer() {
		return m(e_, this) ? m(e_, this) : _g && !((e) => [...rg.values()].includes(e))(_g) || this.gateway === null ? _g : ig(this.gateway);
	}
	set viewer(e) {
		e !== m(e_, this) && (h(e_, this, e), p($, this, g_).call(this));
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		h(t_, this, e), d(this, "video", e);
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
		]), m(n_, this) ?? h(n_, this, p($, this, m_).call(this)), gg.add(this), p($, this, __).call(this);
	}
	disconnectedCallback() {
		gg.delete(this), p($, this, g_).call(this);
	}
	formDisabledCallback() {
		m(n_, this) && (m(n_, this).button.disabled = this.disabled || this.matches(":disabled"));
	}
	attributeChangedCallback(e, t, n) {
		m(s_, this) || (e === "disabled" && !ae(n) && (this.disabled = !1), e === "pressed" && (m(i_, this).liked = h(a_, this, ae(n))), e === "total" && (m(i_, this).total = se(n)), p($, this, g_).call(this));
	}
	focus(e) {
		m(n_, this)?.button.focus(e);
	}
};
function p_() {
	return ie(this, m(t_, this));
}
function m_() {
	let e = te("button", "button"), t = {
		button: e,
		heart: ne(),
		label: te("span", "label"),
		count: te("span", "count"),
		message: new fg(e)
	};
	return e.append(t.heart, t.label), e.onclick = (e) => p($, this, n1).call(this, e), l(this, mg, e, t.count, t.message.region), this.addEventListener("click", (t) => {
		if (t.composedPath()[0] !== this || e.disabled) return;
		let n = this.getRootNode();
		t.isTrusted && t.detail && n.elementFromPoint(t.x, t.y) === this || p($, this, n1).call(this, t);
	}), t;
}
function h_() {
	let { button: e, label: t } = m(n_, this);
	t.textContent = this.getAttribute("label") || "Like", d(e, "aria-label", `${t.textContent} ${this.getAttribute("subject") ?? ""}`.trim());
}
function g_() {
	m(c_, this) || (h(c_, this, !0), queueMicrotask(() => {
		h(c_, this, !1), p($, this, __).call(this);
	}));
}
function __() {
	let e = m(u_, this);
	if (m(d_, this)?.call(this), h(u_, this, h(d_, this, void 0)), !gg.has(this)) return e && h(o_, this, {
		liked: m(Q, this).liked,
		total: m(Q, this).total
	}), e?.();
	let [t, n, r, i] = [
		p_.call(p($, this)),
		this.viewer,
		m(r_, this),
		e1.call(p($, this))
	], a = r.id !== void 0 && t !== r.id, o = a ? m(i_, this) : {
		...m(o_, this),
		...m(i_, this)
	};
	m(i_, this).total !== void 0 && (o.liked ??= m(a_, this) && this.hasAttribute("pressed")), a || (o.total = (r.viewer && m(Q, this).total) ?? o.total);
	let s = n && n === r.viewer && t === r.id;
	s || p($, this, i1).call(this, ""), h(r_, this, {
		id: t,
		viewer: n
	}), h(o_, this, o), h(i_, this, {}), p($, this, h_).call(this), this.formDisabledCallback(), p($, this, t1).call(this, s ? m(Q, this) : o), t !== void 0 && n && (h(u_, this, n.follow(t, (e) => p($, this, t1).call(this, e), {
		count: i,
		live: !oe(this, "live"),
		initial: o,
		ticket: this.ticket
	})), i && h(d_, this, fe(this, () => n.counter.prefer(t)))), e?.();
}
function e1() {
	return !oe(this, "count");
}
function t1(e) {
	let { liked: t, total: n, stale: r, pending: i, delayed: a, signedOut: o, error: s } = e, { button: c, heart: l, count: ee } = m(n_, this), u = m(Q, this);
	h(Q, this, e), d(c, "aria-pressed", !!t), d(l, "fill", t ? "currentColor" : "none"), ee.textContent = e1.call(p($, this)) ? le(this, n) : "", h(s_, this, !0);
	for (let [e, n] of Object.entries({
		pressed: t,
		pending: i,
		delayed: a,
		stale: r,
		"signed-out": o
	})) d(this, e, n ? "" : null);
	d(this, "error", s?.message), pe(this, s, u.error), this.hasAttribute("tabindex") || (this.tabIndex = 0), h(s_, this, !1);
	let te = !t != !u.liked;
	(te || !a != !u.delayed) && p($, this, i1).call(this, a ? p($, this, r1).call(this, "delayed") : ""), te && u.pending && !i && s && "kind" in s && p($, this, i1).call(this, p($, this, r1).call(this, s.kind)), s && s.message !== u.error?.message && me(this, s);
}
function n1(e) {
	(function(e) {
		e.preventDefault(), e.composedPath().some((e) => e.matches?.("a")) && Object.defineProperty(e, "ctrlKey", { value: !0 });
	})(e), m(c_, this) && p($, this, __).call(this);
	let { id: t, viewer: n } = m(r_, this);
	if (p($, this, i1).call(this, m(Q, this).delayed ? p($, this, r1).call(this, "delayed") : ""), t === void 0 || !n) return p($, this, t1).call(this, {
		...m(Q, this),
		error: /* @__PURE__ */ Error("like counter: <like-button> needs a video and a viewer")
	});
	(m(l_, this)?.id !== t || m(l_, this).ended) && h(l_, this, {
		id: t,
		before: m(Q, this).liked
	});
	let r = m(l_, this);
	h(o_, this, {}), n.toggle(t).then((e) => {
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
		r.ended = !0, t === p_.call(p($, this)) && (n !== "signed-out" || this.dispatchEvent(new CustomEvent("signedout", {
			bubbles: !0,
			composed: !0,
			cancelable: !0
		}))) && (i && o("warn", i), n === "failed" && m(Q, this).signedOut && me(this, e), p($, this, i1).call(this, p($, this, r1).call(this, n)));
	});
}
function r1(e) {
	return this.getAttribute(`${e}-text`) ?? hg[e];
}
function i1(e) {
	m(n_, this).message.say(e);
}
O(f_, "observedAttributes", [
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
]), O(f_, "formAssociated", !0);
// client/src/button.ts
var a1 = e("like-button", f_), 
// client/src/embed-button.ts
o1 = import.meta.url;
a1.viewer ??= ig(new URL(".", o1).href);
export { a1 as LikeButtonElement, A as LikeError, _m as Viewer };
