// client/src/attempt.ts
function h(e) {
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
var s = globalThis.HTMLElement ?? Object;
function c(e, t, ...n) {
	let r = h(() => {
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
function l(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var ne = (e) => e !== null && e !== "false", re = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function ie(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? ie(e.getRootNode().host));
	return h(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
var ae = /* @__PURE__ */ new WeakMap(), oe;
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function se(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function u(e, t, n) {
	se(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function d(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function f(e, t) {
	return e.get(d(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function p(e, t, n) {
	return e.set(d(e, t), n), n;
}
// client/src/backoff.ts
var ce = 5e3, le = 6e4;
function ue({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var de = /* @__PURE__ */ new WeakMap(), et = /* @__PURE__ */ new WeakMap(), tt = class {
	constructor() {
		u(this, de, 0), u(this, et, 0);
	}
	get waits() {
		return Date.now() < f(et, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? ue(e.cause) : 0;
		p(et, this, Date.now() + Math.max(r, Math.min(ce * (2 ** (p(de, this, (t = f(de, this), n = t++, t)), n) - 1), le)));
	}
	worked() {
		p(de, this, p(et, this, 0));
	}
}, 
// client/src/ids.ts
nt = 128, rt = (e) => typeof e == "object" && e ? [...e] : [e], it = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function at(e, t) {
	return rt(e).flatMap((e) => {
		let n = ot(e);
		return n === void 0 ? [String(e)] : (t(it(e, n), String(e)), []);
	});
}
function ot(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return ot(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > nt ? `the id has ${t} bytes of UTF-8; the limit is ${nt}` : void 0;
}
function st(e) {
	throw e;
}
var ct = 7e3, m = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function lt(e, t) {
	let [n, r] = [e.filter((e) => !e.includes(",")), e.filter((e) => e.includes(","))], i = [...n, ...r].map((e) => m(t?.(e)?.replaceAll(",", " ") ?? ""));
	return [
		...n.length > 0 ? [`ids=${n.map(m).join(",")}`] : [],
		...r.map((e) => `id=${m(e)}`),
		...i.some(Boolean) ? [`ticket=${i.join(",")}`] : []
	].join("&");
}
// client/src/page.ts
var ut = globalThis.document;
async function dt(e) {
	let t = await e.json();
	return t?.as_of && (t.as_of = e.headers.get("counts-as-of") ?? t.as_of), t;
}
// client/src/connections.ts
var en = 4, tn = 2, e = globalThis, nn = e[Symbol.for("like-counter streams")] ??= /* @__PURE__ */ new Map(), rn = /* @__PURE__ */ new Map(), an = /* @__PURE__ */ new Set(), on, sn = (e) => h(() => new URL(e, ut?.baseURI).origin) ?? "";
function cn({ url: e, lowPriority: t }, n) {
	let r = globalThis.window?.top;
	if (!r) return !0;
	if (r !== window && !(r.length > 0 && r[0] === window)) return !1;
	let i = r === window ? en : tn, a = sn(e), o = [...nn.values()].filter((e) => sn(e.url) === a), s = t && o.every((e) => e.lowPriority) ? 1 : 0;
	if (o.length + s < i) return !0;
	if (a.startsWith("http:")) return !1;
	let c = rn.get(a);
	return c === void 0 ? (on ??= h(ln), an.add(n), !1) : !c.startsWith("http/1");
}
function ln() {
	let e = new PerformanceObserver((e) => {
		for (let { name: t, initiatorType: n, nextHopProtocol: r } of e.getEntries()) {
			let e = sn(t);
			n === "fetch" && rn.set(e, r || rn.get(e) || "");
		}
		let t = [...an];
		an.clear();
		for (let e of t) e();
	});
	return e.observe({ entryTypes: ["resource"] }), e;
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function g(e, t) {
	se(e, t), t.add(e);
}
var un = /* @__PURE__ */ new WeakMap(), dn = /* @__PURE__ */ new WeakSet(), er = class extends EventTarget {
	constructor(e) {
		super(), g(this, dn), Q(this, "readyState", 0), Q(this, "onerror", void 0), u(this, un, new AbortController());
		let t = () => {
			this.readyState !== 2 && (this.close(), this.onerror?.());
		};
		d(dn, this, tr).call(this, e).then(t, t);
	}
	close() {
		this.readyState = 2, f(un, this).abort();
	}
};
async function tr(e) {
	let t = await fetch(e, {
		method: "POST",
		headers: { accept: "text/event-stream" },
		signal: f(un, this).signal
	});
	if (!t.ok) return;
	let n = t.body.getReader(), r = new TextDecoder(), i = "";
	for (;;) {
		let { done: e, value: t } = await n.read();
		if (e) return;
		let a = (i + r.decode(t, { stream: !0 })).split("\n\n");
		i = a.pop();
		for (let e of a) d(dn, this, nr).call(this, e);
	}
}
function nr(e) {
	let [, t, n = ""] = /^event: (.*)\ndata: (.*)$/s.exec(e) ?? [];
	t && this.readyState !== 2 && this.dispatchEvent(new MessageEvent(t, { data: n }));
}
// client/src/stream.ts
var rr = 20, ir = 5e3, ar = 3e4, or = 2, sr = () => !!h(() => navigator.serviceWorker.controller), cr = (e) => JSON.parse(e.data), _ = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), v = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakSet(), dr = /* @__PURE__ */ new WeakMap(), w = /* @__PURE__ */ new WeakMap(), ei = class {
	constructor(e, t = 5e3) {
		g(this, ur), Q(this, "works", !1), u(this, _, void 0), u(this, lr, void 0), u(this, v, new tt()), u(this, y, !1), u(this, b, void 0), u(this, x, 1e400), u(this, S, void 0), u(this, C, void 0), u(this, dr, () => {
			f(y, this) && this.open();
		}), u(this, w, () => {
			p(S, this, void 0);
			let e = f(_, this).wanted();
			if (ut?.removeEventListener("visibilitychange", f(w, this)), e && ut?.addEventListener("visibilitychange", f(w, this)), e && !ut?.hidden) return f(_, this).begin();
			d(ur, this, ti).call(this), clearTimeout(f(C, this)), p(C, this, void 0), f(_, this).end?.();
		}), p(_, this, e), p(lr, this, t);
	}
	get opened() {
		return f(C, this) !== void 0;
	}
	update() {
		f(S, this) ?? p(S, this, setTimeout(f(w, this), rr));
	}
	open() {
		d(ur, this, ti).call(this), this.opened || this.pollLater();
		let e = f(_, this).url();
		if (!e) return !1;
		let t = {
			url: e,
			lowPriority: f(_, this).lowPriority
		};
		p(y, this, f(v, this).waits || !cn(t, f(dr, this)));
		let n = !f(y, this) && h(() => ((e) => sr() ? new er(e) : new EventSource(e))(e));
		if (!n) return !1;
		p(b, this, n), nn.set(this, t), p(x, this, Date.now() + ar);
		let r = 1e400, i = () => p(x, this, Date.now() + or * r);
		n.addEventListener("heartbeat", (e) => {
			r = cr(e).every, i();
		});
		for (let [e, t] of Object.entries(f(_, this).events)) n.addEventListener(e, (e) => {
			this.works = !0, f(v, this).worked(), i(), t(cr(e));
		});
		return n.onerror = () => {
			sr() && n.close(), n.readyState === 2 && f(v, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, r = 1e400, p(x, this, Date.now() + ar);
		}, !0;
	}
	pollLater(e = f(lr, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(f(C, this)), p(C, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > f(x, this);
			e && this.works && f(_, this).silent?.(), (e || f(y, this) || f(b, this)?.readyState === 2 || Date.now() > t + ir) && this.open(), f(_, this).poll();
		}, e));
	}
};
function ti() {
	f(b, this)?.close(), p(b, this, void 0), nn.delete(this), p(y, this, !1), p(x, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var ni = 100, ri = 5e3, T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakSet(), ii = class {
	constructor(e) {
		g(this, L), u(this, T, void 0), u(this, E, /* @__PURE__ */ new Map()), u(this, D, void 0), u(this, O, new tt()), u(this, k, /* @__PURE__ */ new Set()), u(this, A, /* @__PURE__ */ new Set()), u(this, j, /* @__PURE__ */ new Set()), u(this, M, /* @__PURE__ */ new Map()), u(this, N, 0), u(this, P, void 0), u(this, F, !1), u(this, I, 0), p(T, this, e), p(D, this, new ei({
			wanted: () => li.call(d(L, this)),
			begin: () => d(L, this, oi).call(this),
			end: () => this.end(),
			url: () => (p(M, this, new Map([...f(j, this)].map((t) => [t, e.tickets.of(t)]))), f(j, this).size > 0 ? e.url([...f(j, this)]) : void 0),
			events: {
				...Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => d(L, this, ea).call(this, t(e))])),
				ticket_expired: ({ videos: t }) => {
					for (let n of t) e.tickets.refuse(n, f(M, this).get(n), "it has expired", !0);
				}
			},
			silent: () => this.fresh(!0),
			poll: () => d(L, this, di).call(this, (e) => !f(D, this).works || !f(j, this).has(e))
		})), e.tickets.listen((e) => d(L, this, ai).call(this, e));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(at(e, (e, t) => a.push(setTimeout(() => aa(i, e, t)))));
		for (let e of o) {
			let n = f(E, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			f(E, this).set(e, n), n.likes && t(n.likes), n.followers.add(i), f(T, this).tickets.hides(e) && a.push(setTimeout(() => d(L, this, ai).call(this, e)));
		}
		return f(D, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = f(E, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && f(E, this).delete(e);
			}
			f(D, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return f(A, this).add(t), d(L, this, ci).call(this, ni), () => void f(A, this).delete(t);
	}
	end() {
		clearTimeout(f(P, this)), p(P, this, void 0), p(N, this, 0);
	}
	async read(e, t) {
		if (e.every((e) => f(T, this).tickets.hides(e)) || f(O, this).waits) return !1;
		let n = Date.now() - (t ? 0 : f(T, this).cachedFor), r = f(I, this);
		for (let t of e) f(k, this).add(t);
		try {
			var i;
			let r = await f(T, this).counts(e, (e, t) => d(L, this, ta).call(this, e, t), t);
			return f(O, this).worked(), p(I, this, (i = f(I, this), ++i)), d(L, this, ea).call(this, r, n), li.call(d(L, this)) || f(D, this).update(), !r.stale && !e.some((e) => f(T, this).tickets.hides(e));
		} catch (t) {
			f(O, this).failed(t), !f(D, this).works && r === f(I, this) && this.fresh(!0);
			for (let n of e) d(L, this, ta).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) f(k, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== f(F, this) && (p(F, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of f(E, this).values()) e.likes && d(L, this, na).call(this, e, e.likes);
	}
};
function ai(e) {
	let { tickets: t } = f(T, this), n = f(E, this).get(e);
	if ((t.hides(e) || t.of(e) !== f(M, this).get(e)) && f(j, this).delete(e), n) {
		t.hides(e) && (n.cutOff = !0, n.likes && d(L, this, na).call(this, n, n.likes));
		for (let r of [...n.followers]) t.hides(e) ? aa(r, t.errorOf(e), e) : r.told.delete(e);
		f(D, this).update();
	}
}
function oi() {
	let e = !f(D, this).opened;
	d(L, this, si).call(this), d(L, this, di).call(this, () => e);
}
function si() {
	let { opened: e } = f(D, this), t = new Set([...f(A, this)].map(({ id: e }) => e)), n = d(L, this, ui).call(this, ia), r = f(T, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => f(j, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !f(j, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < f(N, this)) return d(L, this, ci).call(this, Math.min(f(N, this) - Date.now(), ri));
		p(N, this, Date.now() + ri);
	}
	p(j, this, new Set(r)), f(D, this).open();
}
function ci(e) {
	f(D, this).opened && (f(P, this) ?? p(P, this, setTimeout(() => {
		p(P, this, void 0), d(L, this, si).call(this);
	}, e)));
}
function li() {
	return d(L, this, ui).call(this, (e) => ia(e) || ra(e)).length > 0;
}
function ui(e) {
	return [...f(E, this)].flatMap(([t, n]) => !f(T, this).tickets.hides(t) && e(n, t) ? [t] : []);
}
function di(e) {
	let t = d(L, this, ui).call(this, (t, n) => !f(k, this).has(n) && (ra(t) || ia(t) && e(n)));
	this.read(t, f(D, this).works && t.some((e) => f(j, this).has(e)));
}
function ea({ videos: e, stale: t = f(F, this), as_of: n }, r) {
	this.fresh(r !== void 0 && f(D, this).works ? f(F, this) : t, n);
	for (let t of e) {
		let e = f(E, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), e.cutOff &&= f(T, this).tickets.hides(t.id), d(L, this, na).call(this, e, t));
	}
}
function ta(e, t) {
	let n = f(E, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) aa(r, e, t);
}
function na(e, t) {
	let n = this.shown({
		...t,
		stale: f(F, this) || !!e.cutOff
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ra = ({ likes: e, cutOff: t }) => !e || !!t, ia = ({ followers: e }) => [...e].some(({ live: e }) => e);
function aa({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/rankings.ts
var oa = ({ from: e, to: t }) => e || t ? "now" : "both", sa = ({ window: e, from: t, to: n }) => t || n ? void 0 : e;
function ca(e) {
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
var la = 1e4, ua = (e) => String(e).replace(/\/+$/, ""), 
// client/src/tickets.ts
da = (e) => Number.parseInt(e, 10) || 1e400, R = /* @__PURE__ */ new WeakMap(), eo = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakSet(), to = class {
	constructor() {
		g(this, z), u(this, R, /* @__PURE__ */ new Map()), u(this, eo, /* @__PURE__ */ new Set());
	}
	offer(e, t) {
		if (!(t = t?.trim())) return;
		let n = d(z, this, no).call(this, e);
		n.bad.has(t) || n.good.includes(t) || (n.good = [t, ...n.good].sort((e, t) => da(t) - da(e) || 0), n.error && (n.error = void 0, n.hidden = !1, d(z, this, ro).call(this, e)));
	}
	of(e) {
		return f(R, this).get(e)?.good[0];
	}
	refuse(e, t, n, i) {
		let a = d(z, this, no).call(this, e);
		a.bad.add(t), a.good = a.good.filter((e) => e !== t), a.good.length === 0 && (a.error ??= new r("ticket", `video ${JSON.stringify(e)} needs a new ticket: ${n}`, void 0, 403), a.hidden ||= i), d(z, this, ro).call(this, e);
	}
	errorOf(e) {
		return f(R, this).get(e)?.error;
	}
	hides(e) {
		return !!f(R, this).get(e)?.hidden;
	}
	listen(e) {
		return f(eo, this).add(e), () => void f(eo, this).delete(e);
	}
};
function no(e) {
	let t = f(R, this).get(e) ?? {
		good: [],
		bad: /* @__PURE__ */ new Set()
	};
	return f(R, this).set(e, t), t;
}
function ro(e) {
	for (let t of [...f(eo, this)]) t(e);
}
// client/src/gateway.ts
var io = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), ao = (e) => e.toISOString?.() ?? String(e), oo = /* @__PURE__ */ new WeakMap(), so = /* @__PURE__ */ new WeakMap(), co = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakSet(), lo = class {
	constructor(e = "", t = 200, n) {
		g(this, V), Q(this, "tickets", new to()), u(this, oo, void 0), u(this, so, void 0), u(this, co, void 0), u(this, B, (e) => this.tickets.of(e)), p(oo, this, ua(e)), p(so, this, t), p(co, this, n);
	}
	setTicket(e, t) {
		this.tickets.offer(String(e), t);
	}
	async counts(e, t = st) {
		let n = at(e, t), r = await d(V, this, uo).call(this, "videos/likes", n), i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(this.tickets.errorOf(e) ?? it(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...io(r)
		};
	}
	async history(e, t = {}) {
		at([e], st);
		let { window: n, from: r, to: i, tz: a } = t;
		return d(V, this, es).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r,
			to: i,
			tz: a,
			ticket: f(B, this).call(this, String(e))
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return at([e], st), d(V, this, es).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t,
			to: n,
			tz: r,
			ticket: f(B, this).call(this, String(e))
		});
	}
	async trending(e = {}) {
		return ca(await d(V, this, es).call(this, "videos/trending", {
			...e,
			window: sa(e),
			of: oa(e)
		}));
	}
	async totals(e, t) {
		let n = await d(V, this, uo).call(this, "totals", [...e].sort(), t ? "&after=now" : "");
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...io(n)
		};
	}
	stream(e, t = "videos/likes") {
		return d(V, this, ts).call(this, `${t}/stream?${lt(e, f(B, this))}&heartbeat=1`);
	}
	trendingStream(e) {
		let { limit: t, tz: n, from: r, to: i, prefix: a } = e;
		return d(V, this, ts).call(this, "videos/trending/stream", {
			window: sa(e),
			limit: t,
			tz: n,
			from: r,
			to: i,
			prefix: a,
			of: oa(e),
			heartbeat: 1
		});
	}
	groups(e) {
		return function(e, t, n) {
			let r = e.some((e) => n?.(e)), i = [], a = 1e400;
			for (let o of e) {
				let e = m(o).length + (o.includes(",") ? "&id=" : ",").length + (r ? m(n(o) ?? "").length + 1 : 0);
				(a + e > ct || i.at(-1).length === t) && (i.push([]), a = 0), i.at(-1).push(o), a += e;
			}
			return i;
		}(e, f(so, this), f(B, this));
	}
};
async function uo(e, t, n = "") {
	let r = [];
	for (let i of this.groups(t.filter((e) => !this.tickets.hides(e)))) {
		let t = new Map(i.map((e) => [e, f(B, this).call(this, e)]));
		try {
			r.push(await d(V, this, es).call(this, `${e}?${lt(i, f(B, this))}${n}`));
		} catch (a) {
			let { detail: o, refused: s = [] } = a, c = s.filter((e) => t.has(e));
			if (c.length === 0) throw a;
			for (let e of c) this.tickets.refuse(e, t.get(e), e === s[0] ? o : "it is missing, wrong or expired", !0);
			r.push(...await d(V, this, uo).call(this, e, i, n));
		}
	}
	return r;
}
async function es(e, t) {
	let n = f(co, this), r = {
		...h(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(la)
	}, i = await fetch(d(V, this, ts).call(this, e, t), r);
	if (i.ok) return dt(i);
	let { detail: a, refused: o } = await i.json().catch(() => ({}));
	throw Object.assign(Error(`like counter: ${a ?? `the gateway answered ${i.status}`}`, { cause: i }), {
		detail: a,
		refused: o
	});
}
function ts(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t == null ? [] : [[e, ao(t)]]);
	return `${f(oo, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ns = 1e3, rs = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), is = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakSet(), as = class {
	constructor(e) {
		g(this, G), u(this, rs, void 0), u(this, H, /* @__PURE__ */ new Set()), u(this, U, new ei({
			wanted: () => f(H, this).size > 0,
			begin: () => d(G, this, os).call(this),
			end: () => d(G, this, ss).call(this),
			url: () => f(rs, this).url,
			events: {
				feed_state: ({ stale: e }) => d(G, this, us).call(this, e),
				trending: (e) => d(G, this, ls).call(this, e)
			},
			silent: () => d(G, this, us).call(this, !0),
			poll: () => void d(G, this, cs).call(this),
			lowPriority: !0
		})), u(this, is, new tt()), u(this, W, void 0), p(rs, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return f(W, this) && t(f(W, this)), f(H, this).add(t), f(U, this).update(), () => {
			f(H, this).delete(t), f(U, this).update();
		};
	}
};
function os() {
	f(U, this).opened || f(U, this).pollLater(f(U, this).open() ? ns : 0);
}
function ss() {
	f(H, this).size === 0 && p(W, this, void 0);
}
async function cs() {
	if (f(U, this).works && f(W, this) || f(is, this).waits) return;
	let e = f(W, this);
	try {
		let t = await f(rs, this).request();
		f(is, this).worked(), f(U, this).opened && (!f(U, this).works || f(W, this) === e) && d(G, this, ds).call(this, t);
	} catch (e) {
		f(is, this).failed(e);
		let { cause: t, message: n } = e;
		[
			400,
			401,
			403
		].includes(t?.status ?? 0) && o("error", n), f(U, this).works || d(G, this, us).call(this, !0);
	}
}
function ls(e) {
	d(G, this, ds).call(this, ca(e));
}
function us(e) {
	f(W, this) && d(G, this, ds).call(this, {
		...f(W, this),
		stale: e
	});
}
function ds({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(f(W, this))) {
		p(W, this, r);
		for (let e of [...f(H, this)]) e(r);
	}
}
// client/src/windows.ts
var ec = {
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
}, tc = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), nc = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), rc = class extends ii {
	constructor(...e) {
		super(...e), u(this, nc, -1e400), u(this, K, void 0);
	}
	fresh(e, t) {
		!e && t && p(nc, this, Math.max(f(nc, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + f(nc, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (f(K, this) ?? p(K, this, setTimeout(() => {
			p(K, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(f(K, this)), p(K, this, void 0);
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
		super(...e), g(this, uc), u(this, oc, new rc({
			counts: (e, t) => d(uc, this, el).call(this, e, t),
			cachedFor: 0,
			tickets: this.tickets,
			events: ec,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), u(this, sc, new ii({
			counts: (e, t, n) => d(uc, this, tl).call(this, e, t, n),
			cachedFor: 5e3,
			tickets: this.tickets,
			events: {
				...ec,
				totals: ac
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => f(cc, this) ? this.stream(e, "totals") : this.stream(e)
		})), u(this, cc, !0), u(this, lc, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ic) {
		return f(oc, this).follow(e, t, n);
	}
	followTotals(e, t, n = ic, { live: r = !0 } = {}) {
		return f(sc, this).follow(e, t, n, r);
	}
	refresh(e) {
		return f(sc, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [f(oc, this), f(sc, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = { ...e }, i = {
			request: () => this.trending(r),
			url: n,
			query: r
		}, a = f(lc, this).get(n) ?? new as(i);
		return f(lc, this).set(n, a), a.follow(t);
	}
};
async function el(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(tc)
	};
}
async function tl(e, t, n) {
	try {
		if (f(cc, this)) return ac(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await d(uc, this, el).call(this, e, t);
	return p(cc, this, !1), r;
}
// client/src/counters.ts
var t = globalThis, nl = t[Symbol.for("like-counter 2")] ??= /* @__PURE__ */ new Map(), rl = (e) => `like counter: no gateway answers at ${e || "this page's origin"}; if yours is elsewhere, name it in the attribute \`gateway\` of each element, or in your Viewer`, 
// client/src/like-counter-element.ts
il, al = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", ol = ({ cause: e, name: t }) => e instanceof Response ? ((e) => [
	void 0,
	200,
	403,
	404
].includes(e))(e.status) : t !== "Error", J = /* @__PURE__ */ new WeakMap(), sl = /* @__PURE__ */ new WeakMap(), Y = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), cl = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakSet(), n = class extends s {
	constructor(...e) {
		super(...e), g(this, Z), u(this, J, void 0), u(this, sl, {}), u(this, Y, {}), u(this, X, void 0), u(this, cl, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		p(cl, this, e), l(this, "video", e);
	}
	get ticket() {
		return this.getAttribute("ticket");
	}
	set ticket(e) {
		l(this, "ticket", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		l(this, "gateway", e);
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
		]), this.shadowRoot || c(this, al, function() {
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
		}("span", "count"), document.createElement("i")), d(Z, this, ll).call(this);
	}
	disconnectedCallback() {
		f(J, this)?.call(this), p(J, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && p(X, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), f(J, this) && (e === "video" || e === "gateway" || e === "live" ? d(Z, this, ll).call(this) : e === "ticket" ? d(Z, this, ul).call(this) : n !== t && d(Z, this, $).call(this, f(Y, this)));
	}
};
function ll() {
	f(J, this)?.call(this);
	let e = function(e, t) {
		let n = e.getAttribute("video") || void 0;
		return n === String(t) ? t ?? n : n;
	}(this, f(cl, this)), t = ua(this.gateway ?? il.gatewayOf(this)), n = function(e) {
		let t = ua(e), n = nl.get(t) ?? new dc(t);
		return nl.set(t, n), n;
	}(t), r = f(sl, this);
	p(sl, this, {
		id: e,
		counter: n
	}), d(Z, this, ul).call(this), r.id !== void 0 && e !== r.id && p(X, this, void 0), d(Z, this, $).call(this, e === r.id && n === r.counter ? f(Y, this) : {});
	let i = n.followTotals(e === void 0 ? [] : [e], (e) => d(Z, this, $).call(this, e), (e) => {
		d(Z, this, $).call(this, {
			...f(Y, this),
			stale: (f(Y, this).total ?? f(X, this)) !== void 0,
			error: e
		}), function(e, t, n) {
			let { message: r } = t;
			l(e, "error", r), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: r,
				cancelable: !0
			})) && (o("error", t), n && o("warn", n));
		}(this, e, ol(e) ? rl(t) : void 0);
	}, { live: !re(this, "live") }), a = e === void 0 ? void 0 : function(e, t) {
		if (typeof IntersectionObserver > "u") return () => void 0;
		let n, r = (e) => {
			n?.(), n = e ? t() : void 0;
		};
		return oe ??= new IntersectionObserver((e) => {
			for (let { target: t, isIntersecting: n } of e) ae.get(t)?.(n);
		}, { rootMargin: "25%" }), ae.set(e, r), oe.observe(e), () => {
			oe.unobserve(e), ae.delete(e), r(!1);
		};
	}(this, () => n.prefer(e));
	p(J, this, () => {
		i(), a?.();
	});
}
function ul() {
	queueMicrotask(() => {
		let { id: e, counter: t } = f(sl, this);
		e !== void 0 && t.setTicket(e, this.ticket);
	});
}
function $(e) {
	(function(e, t, n) {
		if (l(e, "needs-ticket", i(t) ? "" : null), !i(t) || t === n) return;
		let r = { video: e.getAttribute("video") };
		queueMicrotask(() => e.dispatchEvent(new CustomEvent("ticketneeded", {
			bubbles: !0,
			composed: !0,
			detail: r
		})));
	})(this, e.error, f(Y, this).error);
	let { total: t = f(X, this), stale: n, error: r } = p(Y, this, e), [a, o] = this.shadowRoot.querySelectorAll("span, i");
	a.textContent = function(e, t) {
		return t === void 0 ? "–" : Math.max(0, t).toLocaleString(ie(e), ne(e.getAttribute("compact")) ? { notation: "compact" } : {});
	}(this, t), o.textContent = t === void 0 ? "" : ` ${d(Z, this, dl).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), l(this, "error", r?.message);
}
function dl(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(ie(this)).select(e)}`) ?? t;
}
il = n, Q(n, "observedAttributes", [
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
export { dc as LikeCounter };
