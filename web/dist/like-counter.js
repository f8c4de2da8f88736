// client/src/attempt.ts
function g(e) {
	try {
		return e();
	} catch {}
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function q(e) {
	"@babel/helpers - typeof";
	return q = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, q(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function Q(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (q(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (q(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return q(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/like-error.ts
var r = class extends Error {
	constructor(e, t, n, r) {
		super(`like counter: ${t}`), Q(this, "kind", void 0), Q(this, "retryAfter", void 0), Q(this, "status", void 0), this.kind = e, this.retryAfter = n, this.status = r;
	}
}, i = (e) => e?.kind === "ticket", 
// client/src/log.ts
a = /* @__PURE__ */ new Set();
function o(e, t, ...n) {
	a.has(String(t)) || (a.add(String(t)), console[e](t, ...n));
}
// client/src/dom.ts
var ee = globalThis.HTMLElement ?? Object;
function s(e, t, ...n) {
	let r = g(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({
		mode: "open",
		delegatesFocus: n[0]?.nodeName === "BUTTON"
	});
	i.append(...n), r && (i.adoptedStyleSheets = [r]), document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", () => ne(e)) : ne(e);
}
var te = 30;
function ne(e) {
	e.nextSibling || (e.querySelector("p,[video]") || e.textContent.replace(/\s/g, "").length > te) && o("warn", `like counter: this element hides its content; end it with </${e.localName}>, not with />`, e);
}
function c(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var re = (e) => e !== null && e !== "false", ie = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function ae(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ae(e.getRootNode().host));
	return g(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
var oe = /* @__PURE__ */ new WeakMap(), se;
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function ce(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function l(e, t, n) {
	ce(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function u(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function d(e, t) {
	return e.get(u(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function f(e, t, n) {
	return e.set(u(e, t), n), n;
}
// client/src/backoff.ts
var le = 5e3, ue = 6e4;
function de({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var p = /* @__PURE__ */ new WeakMap(), m = /* @__PURE__ */ new WeakMap(), et = class {
	constructor() {
		l(this, p, 0), l(this, m, 0);
	}
	get waits() {
		return Date.now() < d(m, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? de(e.cause) : 0;
		f(m, this, Date.now() + Math.max(r, Math.min(le * (2 ** (f(p, this, (t = d(p, this), n = t++, t)), n) - 1), ue)));
	}
	worked() {
		f(p, this, f(m, this, 0));
	}
}, 
// client/src/ids.ts
tt = 128, nt = (e) => typeof e == "object" && e ? [...e] : [e], rt = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function it(e, t) {
	return nt(e).flatMap((e) => {
		let n = at(e);
		return n === void 0 ? [String(e)] : (t(rt(e, n), String(e)), []);
	});
}
function at(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return at(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > tt ? `the id has ${t} bytes of UTF-8; the limit is ${tt}` : void 0;
}
function ot(e) {
	throw e;
}
var st = 7e3, h = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function ct(e, t) {
	let [n, r] = [e.filter((e) => !e.includes(",")), e.filter((e) => e.includes(","))], i = [...n, ...r].map((e) => h(t?.(e)?.replaceAll(",", " ") ?? ""));
	return [
		...n.length > 0 ? [`ids=${n.map(h).join(",")}`] : [],
		...r.map((e) => `id=${h(e)}`),
		...i.some(Boolean) ? [`ticket=${i.join(",")}`] : []
	].join("&");
}
// client/src/page.ts
var lt = globalThis.document;
async function ut(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var dt = 4, en = 2, e = globalThis, tn = e[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), nn = /* @__PURE__ */ new Map(), rn = /* @__PURE__ */ new Set(), an, on = (e) => g(() => new URL(e, lt?.baseURI).origin) ?? "";
function sn({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? dt : en, a = on(e), o = [...tn.values()].filter((e) => on(e.url) === a), ee = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + ee < i) return !0;
	if (a.startsWith("http:")) return !1;
	let s = nn.get(a);
	return s === void 0 ? (an ??= g(cn), rn.add(n), !1) : !s.startsWith("http/1");
}
function cn() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = on(t);
			n === "fetch" && nn.set(e, r || nn.get(e) || "");
		}
		let t = [...rn];
		rn.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function _(e, t) {
	ce(e, t), t.add(e);
}
var ln = /* @__PURE__ */ new WeakMap(), un = /* @__PURE__ */ new WeakSet(), dn = class extends EventTarget {
	constructor(e) {
		super(), _(this, un), Q(this, "readyState", 0), Q(this, "onerror", void 0), l(this, ln, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		u(un, this, er).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, d(ln, this).abort();
	}
};
async function er(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: d(ln, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) u(un, this, tr).call(this, e);
	}
}
function tr(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var nr = 20, rr = 5e3, ir = 3e4, ar = 2, or = () => !!g(() => navigator.serviceWorker.controller), sr = (e) => JSON.parse(e.data), v = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakSet(), dr = /* @__PURE__ */ new WeakMap(), ei = /* @__PURE__ */ new WeakMap(), ti = class {
	constructor(e, t = 5e3) {
		_(this, ur), Q(this, "works", !1), l(this, v, void 0), l(this, cr, void 0), l(this, y, new et()), l(this, b, !1), l(this, x, void 0), l(this, S, 1e400), l(this, lr, void 0), l(this, C, void 0), l(this, dr, () => {
			d(b, this) && this.open();
		}), l(this, ei, () => {
			f(lr, this, void 0);
			let e = d(v, this).wanted();
			if (lt?.removeEventListener("visibilitychange", d(ei, this)), e && lt?.addEventListener("visibilitychange", d(ei, this)), e && !lt?.hidden) return d(v, this).begin();
			u(ur, this, ni).call(this), clearTimeout(d(C, this)), f(C, this, void 0), d(v, this).end?.();
		}), f(v, this, e), f(cr, this, t);
	}
	get opened() {
		return d(C, this) !== void 0;
	}
	update() {
		d(lr, this) ?? f(lr, this, setTimeout(d(ei, this), nr));
	}
	open() {
		u(ur, this, ni).call(this), this.opened || this.pollLater();
		let e = d(v, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: d(v, this).lowPriority
		};
		f(b, this, d(y, this).waits || !sn(t, d(dr, this)));
		let n = !d(b, this) && g(() => ((e) => or() ? new dn(e) : new EventSource(e))(e));
		if (!n) return !1;
		f(x, this, n), tn.set(this, t), f(S, this, Date.now() + ir);
		let r = 1e400, i = () => f(S, this, Date.now() + ar * r);
		n.addEventListener("heartbeat", (e) => {
			r = sr(e).every, i();
		});
		for (let [e, t] of Object.entries(d(v, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, d(y, this).worked(), i(), t(sr(e));
		});
		return n.onerror = () => {
			or() && n.close(), n.readyState === 2 && d(y, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, f(S, this, Date.now() + ir);
		}, !0;
	}
	pollLater(e = d(cr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(d(C, this)), f(C, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > d(S, this);
			e && this.works && d(v, this).silent?.(), (e || d(b, this) || d(x, this)?.readyState === 2 || Date.now() > t + rr) && this.open(), d(v, this).poll();
		}, e));
	}
};
function ni() {
	d(x, this)?.close(), f(x, this, void 0), tn.delete(this), f(b, this, !1), f(S, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var ri = 100, ii = 5e3, w = /* @__PURE__ */ new WeakMap(), T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), ai = /* @__PURE__ */ new WeakMap(), oi = /* @__PURE__ */ new WeakMap(), si = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakSet(), ci = class {
	constructor(e) {
		_(this, N), l(this, w, void 0), l(this, T, /* @__PURE__ */ new Map()), l(this, E, void 0), l(this, ai, new et()), l(this, oi, /* @__PURE__ */ new Set()), l(this, si, /* @__PURE__ */ new Set()), l(this, D, /* @__PURE__ */ new Set()), l(this, O, /* @__PURE__ */ new Map()), l(this, k, 0), l(this, A, void 0), l(this, j, !1), l(this, M, 0), f(w, this, e), f(E, this, new ti({
			wanted: () => ta.call(u(N, this)),
			begin: () => u(N, this, ui).call(this),
			end: () => this.end(),
			url: () => (f(O, this, new Map([...d(D, this)].map((t) => [t, e.tickets.of(t)]))), d(D, this).size > 0 ? e.url([...d(D, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => u(N, this, ia).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, d(O, this).get(n), "it has expired", !0);
				}
			},
			silent: () => this.fresh(!0),
			poll: () => u(N, this, ra).call(this, (e) => !d(E, this).works || !d(D, this).has(e))
		})), e.tickets.listen((e) => u(N, this, li).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(it(e, (e, t) => a.push(setTimeout(() => la(i, e, t)))));
		for (let e of o) {
			let n = d(T, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			d(T, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), d(w, this).tickets.hides(e) && a.push(setTimeout(() => u(N, this, li).call(this, e)));
		}
		return d(E, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = d(T, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && d(T, this).delete(e);
			}
			d(E, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return d(si, this).add(t), u(N, this, ea).call(this, ri), () => void d(si, this).delete(t);
	}
	end() {
		clearTimeout(d(A, this)), f(A, this, void 0), f(k, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => d(w, this).tickets.hides(e)) || d(ai, this).waits) return !1;
		let n = Date.now() - (t ? 0 : d(w, this).cachedFor), r = d(M, this);
		for (let t of e) d(oi, this).add(t);
		try {
			var i;
			let r = await d(w, this).counts(e, (e, t) => u(N, this, aa).call(this, e, t), t);
			return d(ai, this).worked(), f(M, this, (i = d(M, this), ++i)), u(N, this, ia).call(this, r, n), ta.call(u(N, this)) || d(E, this).update(), !r.stale && !e.some((e) => d(w, this).tickets.hides(e));
		} catch (t) {
			d(ai, this).failed(t), !d(E, this).works && r === d(M, this) && this.fresh(!0);
			for (let n of e) u(N, this, aa).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) d(oi, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== d(j, this) && (f(j, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of d(T, this).values()) e.likes && u(N, this, oa).call(this, e, e.likes);
	}
};
function li(e) {
	let { tickets: t } = d(w, this), n = d(T, this).get(e);
	if ((t.hides(e) || t.of(e) !== d(O, this).get(e)) && d(D, this).delete(e), n) {
		t.hides(e) && (n.cutOff = !0, n.likes && u(N, this, oa).call(this, n, n.likes));
		for (let r of [...n.followers]) t.hides(e) ? la(r, t.errorOf(e), e) : r.told.delete(e);
		d(E, this).update();
	}
}
function ui() {
	let e = !d(E, this).opened;
	u(N, this, di).call(this), u(N, this, ra).call(this, () => e);
}
function di() {
	let { opened: e } = d(E, this), t = new Set([...d(si, this)].map(({ id: e }) => e)), n = u(N, this, na).call(this, ca), r = d(w, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => d(D, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !d(D, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < d(k, this)) return u(N, this, ea).call(this, Math.min(d(k, this) - Date.now(), ii));
		f(k, this, Date.now() + ii);
	}
	f(D, this, new Set(r)), d(E, this).open();
}
function ea(e) {
	d(E, this).opened && (d(A, this) ?? f(A, this, setTimeout(() => {
		f(A, this, void 0), u(N, this, di).call(this);
	}, e)));
}
function ta() {
	return u(N, this, na).call(this, (e) => ca(e) || sa(e)).length > 0;
}
function na(e) {
	return [...d(T, this)].flatMap(([t, n]) => !d(w, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function ra(e) {
	let t = u(N, this, na).call(this, (t, n) => !d(oi, this).has(n) && (sa(t) || ca(t) && e(n)));
	this.read(t, d(E, this).works && t.some((e) => d(D, this).has(e)));
}
function ia({ videos: e, stale: t = d(j, this), as_of: n }, r) {
	this.fresh(r !== void 0 && d(E, this).works ? d(j, this) : t, n);
	for (let t of e) {
		let e = d(T, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= d(w, this).tickets.hides(t.id), u(N, this, oa).call(this, e, t));
	}
}
function aa(e, t) {
	let n = d(T, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) la(r, e, t);
}
function oa(e, t) {
	let n = this.shown({
		...t,
		stale: d(j, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var sa = ({ likes: e, cutOff: t }) => !e || !!t, ca = ({ followers: e }) => [...e].some(({ live: e }) => e);
function la({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var ua = ({ from: e, to: t }) => e || t ? "now" : "both", da = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function eo(e) {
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
var to = 1e4, no = (e) => String(e).replace(/\/+$/, ""), 
// client/src/tickets.ts
ro = (e) => Number.parseInt(e, 10) || 1e400, P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakSet(), io = class {
	constructor() {
		_(this, I), l(this, P, /* @__PURE__ */ new Map()), l(this, F, /* @__PURE__ */ new Set());
	}
	offer(e, t) {
		if (!(t = t?.trim())) return;
		let n = u(I, this, ao).call(this, e);
		n.bad.has(t) || n.good.includes(t) || (n.good = [t, ...n.good].sort((e, t) => ro(t) - ro(e) || 0), n.error && (n.error = void 0, n.hidden = !1, u(I, this, oo).call(this, e)));
	}
	of(e) {
		return d(P, this).get(e)?.good[0];
	}
	refuse(e, t, n, i) {
		let a = u(I, this, ao).call(this, e);
		a.bad.add(t), a.good = a.good.filter((e) => e !== t), a.good.length === 0 && (a.error ??= new r("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${n}`, void 0, 403), a.hidden ||= i), u(I, this, oo).call(this, e);
	}
	errorOf(e) {
		return d(P, this).get(e)?.error;
	}
	hides(e) {
		return !!d(P, this).get(e)?.hidden;
	}
	listen(e) {
		return d(F, this).add(e), () => void d(F, this).delete(e);
	}
};
function ao(e) {
	let t = d(P, this).get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set()
	};
	return d(P, this).set(e, t), t;
}
function oo(e) {
	for (let t of [...d(F, this)]) t(e);
}
// client/src/gateway.ts
var so = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
});
async function co(e) {
	let { detail: t, refused: n } = await e.json().catch(() => ({}));
	return Object.assign(Error(`like counter: ${t ?? `the gateway answered ${e.status}`}`, { cause: e }), {
		detail: t,
		refused: n
	});
}
var lo = (e) => e.toISOString?.() ?? String(e), uo = /* @__PURE__ */ new WeakMap(), es = /* @__PURE__ */ new WeakMap(), ts = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakMap(), R = /* @__PURE__ */ new WeakSet(), ns = class {
	constructor(e = "", t = 200, n) {
		_(this, R), Q(this, "tickets", new io()), l(this, uo, void 0), l(this, es, void 0), l(this, ts, void 0), l(this, L, (e) => this.tickets.of(e)), f(uo, this, no(e)), f(es, this, t), f(ts, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = ot) {
		let n = it(e, t), r = await u(R, this, rs).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.errorOf(e) ?? rt(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...so(r)
		};
	}
	async history(e, t = {}) {
		it([e], ot);
		let { window: n, from: r, to: i, tz: a } = t;
		return u(R, this, z).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: d(L, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return it([e], ot), u(R, this, z).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: d(L, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return eo(await u(R, this, z).call(this, "videos/trending", {
			...e,
			window: da(e),
			of: ua(e)
		}));
	}
	async totals(e, t) {
		let n = await u(R, this, rs).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...so(n)
		};
	}
	stream(e, t = "videos/likes") {
		return u(R, this, is).call(this, `${t}/stream?${ct(e, d(L, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return u(R, this, is).call(this, "videos/trending/stream", {
			window: da(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: ua(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return function(e, t, n) {
			let r = e.some((e) => n?.(e)), i = [], a = 1e400;
			for (let o of e) {
				let e = h(o).length + (o.includes(",") ? "&id=" : ",").length + (r ? h(n(o) ?? "").length + 1 : 0);
				(a + e > st || i.at(-1).length === t) && (i.push([]), a = 0), i.at(-1).push(o), a += e;
			}
			return i;
		}(e, d(es, this), d(L, this));
	}
};
async function rs(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, d(L, this).call(this, e)]));
		try {
			r.push(await u(R, this, z).call(this, `${e}?${ct(i, d(L, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: ee = [] } = a, s = ee.filter((e) => t.has(e));
			if (s.length === 0) throw a;
			for (let e of s) this.tickets.refuse(e, t.get(e), e === ee[0] ? o : "it is missing, wrong or expired", !0);
			r.push(...await u(R, this, rs).call(this, e, i, n));
		}
	}
	return r;
}
async function z(e, t) {
	let n = d(ts, this), r = {
		...g(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(to)
	}, i = await fetch(u(R, this, is).call(this, e, t), r);
	if (i.ok) return ut(i);
	throw await co(i);
}
function is(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, lo(t)]]);
	return `${d(uo, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var as = 1e3, B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakSet(), os = class {
	constructor(e) {
		_(this, G), l(this, B, void 0), l(this, V, /* @__PURE__ */ new Set()), l(this, H, new ti({
			wanted: () => d(V, this).size > 0,
			begin: () => u(G, this, ss).call(this),
			end: () => u(G, this, cs).call(this),
			url: () => d(B, this).url,
			events: {
				feed_state: ({ stale: e }) => u(G, this, ds).call(this, e),
				trending: (e) => u(G, this, us).call(this, e)
			},
			silent: () => u(G, this, ds).call(this, !0),
			poll: () => void u(G, this, ls).call(this),
			lowPriority: !0
		})), l(this, U, new et()), l(this, W, void 0), f(B, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return d(W, this) && t(d(W, this)), d(V, this).add(t), d(H, this).update(), () => {
			d(V, this).delete(t), d(H, this).update();
		};
	}
};
function ss() {
	d(H, this).opened || d(H, this).pollLater(d(H, this).open() ? as : 0);
}
function cs() {
	d(V, this).size === 0 && f(W, this, void 0);
}
async function ls() {
	if (d(H, this).works && d(W, this) || d(U, this).waits) return;
	let e = d(W, this);
	try {
		let t = await d(B, this).request();
		d(U, this).worked(), d(H, this).opened && (!d(H, this).works || d(W, this) === e) && u(G, this, ec).call(this, t);
	} catch (e) {
		d(U, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), d(H, this).works || u(G, this, ds).call(this, !0);
	}
}
function us(e) {
	u(G, this, ec).call(this, eo(e));
}
function ds(e) {
	d(W, this) && u(G, this, ec).call(this, {
		...d(W, this),
		stale: e
	});
}
function ec({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(d(W, this))) {
		f(W, this, r);
		for (let e of [...d(V, this)]) e(r);
	}
}
// client/src/windows.ts
var tc = {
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
}, nc = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), rc = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), ic = class extends ci {
	constructor(...e) {
		super(...e), l(this, rc, -1e400), l(this, K, void 0);
	}
	fresh(e, t) {
		!e && t && f(rc, this, Math.max(d(rc, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + d(rc, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (d(K, this) ?? f(K, this, setTimeout(() => {
			f(K, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(d(K, this)), f(K, this, void 0);
	}
}, 
// client/src/index.ts
ac = (e) => console.error(e), oc = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), sc = /* @__PURE__ */ new WeakMap(), cc = /* @__PURE__ */ new WeakMap(), lc = /* @__PURE__ */ new WeakMap(), uc = /* @__PURE__ */ new WeakMap(), dc = /* @__PURE__ */ new WeakSet(), el = class extends ns {
	constructor(...e) {
		super(...e), _(this, dc), l(this, sc, new ic({
			counts: (e, t) => u(dc, this, tl).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: tc,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), l(this, cc, new ci({
			counts: (e, t, n) => u(dc, this, nl).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...tc,
				totals: oc
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => d(lc, this) ? this.stream(e, "totals") : this.stream(e)
		})), l(this, lc, !0), l(this, uc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ac) {
		return d(sc, this).follow(e, t, n);
	}
	followTotals(e, t, n = ac, { live: r = !0 } = {}) {
		return d(cc, this).follow(e, t, n, r);
	}
	refresh(e) {
		return d(cc, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [d(sc, this), d(cc, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = d(uc, this).get(n) ?? new os(i);
		return d(uc, this).set(n, a), a.follow(t);
	}
};
async function tl(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(nc)
	};
}
async function nl(e, t, n) {
	try {
		if (d(lc, this)) return oc(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await u(dc, this, tl).call(this, e, t);
	return f(lc, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, rl = t[Symbol.for("like-counter 2")] ??= /* @__PURE__ */ new Map(), il = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
al, ol = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", sl = ({ cause: e, name: t }) => e instanceof Response ? ((e) => [
	void 0,
	200,
	403,
	404
].includes(e))(e.status) : t !== "Error", J = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), ll = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakSet(), n = class extends ee {
	constructor(...e) {
		super(...e), _(this, Z), l(this, J, void 0), l(this, cl, {}), l(this, Y, {}), l(this, X, void 0), l(this, ll, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		f(ll, this, e), c(this, "video", e);
	}
	get ticket() {
		return this.getAttribute("ticket");
	}
	set ticket(e) {
		c(this, "ticket", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		c(this, "gateway", e);
	}
	connectedCallback() {
		(function(e, t) {
			for (let n of t) {
				let t = Object.getOwnPropertyDescriptor(e, n);
				t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
			}
		})(this, [
			"video",
			"ticket",
			"gateway"
		]), this.shadowRoot || s(this, ol, function() {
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
		}(), function(e, t) {
			let n = document.createElement(e);
			return n.setAttribute("part", t), n;
		}("span", "count"), document.createElement("i")), u(Z, this, ul).call(this);
	}
	disconnectedCallback() {
		d(J, this)?.call(this), f(J, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && f(X, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), d(J, this) && (e === "video" || e === "gateway" || e === "live" ? u(Z, this, ul).call(this) : e === "ticket" ? u(Z, this, dl).call(this) : n !== t && u(Z, this, $).call(this, d(Y, this)));
	}
};
function ul() {
	d(J, this)?.call(this);
	let e = function(e, t) {
		let n = e.getAttribute("video") || void 0;
		return n === String(t) ? t ?? n : n;
	}(this, d(ll, this)), t = no(this.gateway ?? al.gatewayOf(this)), n = function(e) {
		let t = no(e), n = rl.get(t) ?? new el(t);
		return rl.set(t, n), n;
	}(t), r = d(cl, this);
	f(cl, this, {
		id: e,
		counter: n
	}), u(Z, this, dl).call(this), r.id !== void 0 && e !== r.id && f(X, this, void 0), u(Z, this, $).call(this, e === r.id && n === r.counter ? d(Y, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => u(Z, this, $).call(this, e), (e) => {
		u(Z, this, $).call(this, {
			...d(Y, this),
			stale: (d(Y, this).total ?? d(X, this)) !== void 0,
			error: e
		}), function(e, t, n) {
			let { message: r } = t;
			c(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: r,
				cancelable: !0
			})) && (o("error", t), n && o("warn", n));
		}(this, e, sl(e) ? il(t) : void 0);
	}, { live: !ie(this, "live") }), a = e === void 0 ? void 0 : function(e, t) {
		if (typeof IntersectionObserver > "u") return () => void 0;
		let n, r = (e) => {
			n?.(), n = e ? t() : void 0;
		};
		return se ??= new IntersectionObserver((e) => {
			for (let { target: t, isIntersecting: n } of e) oe.get(t)?.(n);
		}, { rootMargin: "25%" }), oe.set(e, r), se.observe(e), () => {
			se.unobserve(e), oe.delete(e), r(!1);
		};
	}(this, () => n.prefer(e));
	f(J, this, () => {
		i(), a?.();
	});
}
function dl() {
	queueMicrotask(() => {
		let { id: e, counter: t } = d(cl, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function $(e) {
	(function(e, t, n) {
		if (c(e, "needs-ticket", i(t) ? "" : null), !i(t) || t === n) return;
		let r = { video: e.getAttribute("video") };
		queueMicrotask(() => e.dispatchEvent(new CustomEvent("ticketneeded", {
			bubbles: !0,
			composed: !0,
			detail: r
		})));
	})(this, e.error, d(Y, this).error);
	let { total: t = d(X, this), stale: n, error: r } = f(Y, this, e), [a, o] = this.shadowRoot.querySelectorAll("span, i");
	a.textContent = function(e, t) {
		return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ae(e), re(e.getAttribute("compact")) ? { notation: "compact" } : {});
	}(this, t), o.textContent = t === void 0 ? "" : ` ${u(Z, this, eu).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), c(this, "error", r?.message);
}
function eu(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ae(this)).select(e)}`) ?? t;
}
al = n, Q(n, "observedAttributes", [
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
]), Q(n, "gatewayOf", () => ""), n.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), function(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}("like-counter", n);
export { el as LikeCounter };
