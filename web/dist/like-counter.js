// client/src/attempt.ts
function aa(e) {
	try {
		return e();
	} catch {}
}
// client/src/dom.ts
var da = globalThis.HTMLElement ?? Object;
function n(e, t, ...n) {
	let r = aa(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({ mode: "open" });
	i.append(...n), r && (i.adoptedStyleSheets = [r]);
}
function r(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var i = (e) => e !== null && e !== "false", a = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function o(e) {
	return e && (e.closest("[lang]")?.getAttribute("lang") ?? o(e.getRootNode().host));
}
var ee = /* @__PURE__ */ new WeakMap(), s, te = /* @__PURE__ */ new Set(), ne = 1e4;
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function re(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function c(e, t, n) {
	re(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function l(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function u(e, t) {
	return e.get(l(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function d(e, t, n) {
	return e.set(l(e, t), n), n;
}
// client/src/backoff.ts
var ie = 5e3, ae = 6e4;
function oe({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var f = /* @__PURE__ */ new WeakMap(), p = /* @__PURE__ */ new WeakMap(), se = class {
	constructor() {
		c(this, f, 0), c(this, p, 0);
	}
	get waits() {
		return Date.now() < u(p, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? oe(e.cause) : 0;
		d(p, this, Date.now() + Math.max(r, Math.min(ie * (2 ** (d(f, this, (t = u(f, this), n = t++, t)), n) - 1), ae)));
	}
	worked() {
		d(f, this, d(p, this, 0));
	}
}, 
// client/src/ids.ts
ce = 128, le = (e) => typeof e == "object" && e ? [...e] : [e], ue = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function m(e, t) {
	return le(e).flatMap((e) => {
		let n = de(e);
		return n === void 0 ? [String(e)] : (t(ue(e, n), String(e)), []);
	});
}
function de(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return de(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > ce ? `the id has ${t} bytes of UTF-8; the limit is ${ce}` : void 0;
}
function et(e) {
	throw e;
}
var tt = 7e3, nt = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function rt(e) {
	let t = e.filter((e) => !e.includes(",")).map(nt), n = e.filter((e) => e.includes(",")).map((e) => `id=${nt(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function h(e, t) {
	re(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function g(e) {
	"@babel/helpers - typeof";
	return g = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, g(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function it(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (g(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (g(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return g(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/stream.ts
var at = 20, ot = 5e3, st = 3e4, ct = 2, lt = 2, ut = typeof document > "u" ? void 0 : document, _ = /* @__PURE__ */ new WeakMap(), dt = /* @__PURE__ */ new WeakMap(), v = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), en = /* @__PURE__ */ new WeakSet(), w = /* @__PURE__ */ new WeakMap(), tn = class {
	constructor(e, t = 5e3) {
		h(this, en), it(this, "works", !1), c(this, _, void 0), c(this, dt, void 0), c(this, v, new se()), c(this, y, !1), c(this, b, void 0), c(this, x, 1e400), c(this, S, void 0), c(this, C, void 0), c(this, w, () => {
			d(S, this, void 0);
			let e = u(_, this).wanted();
			if (ut?.removeEventListener("visibilitychange", u(w, this)), e && ut?.addEventListener("visibilitychange", u(w, this)), e && !ut?.hidden) return u(_, this).begin();
			l(en, this, nn).call(this), clearTimeout(u(C, this)), d(C, this, void 0), u(_, this).end?.();
		}), d(_, this, e), d(dt, this, t);
	}
	get opened() {
		return u(C, this) !== void 0;
	}
	update() {
		u(S, this) ?? d(S, this, setTimeout(u(w, this), at));
	}
	open() {
		l(en, this, nn).call(this), this.opened || this.pollLater(), d(y, this, u(v, this).waits);
		let e = u(_, this).url(), t = e && !u(y, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && aa(() => new EventSource(e));
		if (!t) return !1;
		d(b, this, t), d(x, this, Date.now() + st);
		let n = 1e400, r = () => d(x, this, Date.now() + ct * n);
		t.addEventListener("heartbeat", ({ data: e }) => {
			n = JSON.parse(e).every, r();
		});
		for (let [e, n] of Object.entries(u(_, this).events)) t.addEventListener(e, ({ data: e }) => {
			this.works = !0, u(v, this).worked(), r(), n(JSON.parse(e));
		});
		return t.onerror = () => {
			t.readyState === lt && u(v, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, d(x, this, Date.now() + st);
		}, !0;
	}
	pollLater(e = u(dt, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(u(C, this)), d(C, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > u(x, this);
			e && this.works && u(_, this).silent?.(), (e || u(y, this) || u(b, this)?.readyState === lt || Date.now() > t + ot) && this.open(), u(_, this).poll();
		}, e));
	}
};
function nn() {
	u(b, this)?.close(), d(b, this, void 0), d(x, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var rn = 100, an = 5e3, T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakSet(), on = class {
	constructor(e) {
		h(this, F), c(this, T, void 0), c(this, E, /* @__PURE__ */ new Map()), c(this, D, void 0), c(this, O, new se()), c(this, k, /* @__PURE__ */ new Set()), c(this, A, /* @__PURE__ */ new Set()), c(this, j, /* @__PURE__ */ new Set()), c(this, M, 0), c(this, N, void 0), c(this, P, !1), d(T, this, e), d(D, this, new tn({
			wanted: () => un.call(l(F, this)),
			begin: () => l(F, this, sn).call(this),
			end: () => this.end(),
			url: () => u(j, this).size > 0 ? e.url([...u(j, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => l(F, this, tr).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => l(F, this, er).call(this, (e) => !u(D, this).works || !u(j, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(m(e, (e, t) => a.push(setTimeout(() => ar(i, e, t)))));
		for (let e of o) {
			let n = u(E, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			u(E, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return u(D, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = u(E, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && u(E, this).delete(e);
			}
			u(D, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return u(A, this).add(t), l(F, this, ln).call(this, rn), () => void u(A, this).delete(t);
	}
	end() {
		clearTimeout(u(N, this)), d(N, this, void 0), d(M, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || u(O, this).waits) return !1;
		let n = Date.now() - (t ? 0 : u(T, this).cachedFor);
		for (let t of e) u(k, this).add(t);
		try {
			let r = await u(T, this).counts(e, (e, t) => l(F, this, nr).call(this, e, t), t);
			return u(O, this).worked(), l(F, this, tr).call(this, r, n), un.call(l(F, this)) || u(D, this).update(), !r.stale;
		} catch (t) {
			u(O, this).failed(t), u(D, this).works || this.fresh(!0);
			for (let n of e) l(F, this, nr).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) u(k, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== u(P, this) && (d(P, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of u(E, this).values()) e.likes && l(F, this, rr).call(this, e, e.likes);
	}
};
function sn() {
	let e = !u(D, this).opened;
	l(F, this, cn).call(this), l(F, this, er).call(this, () => e);
}
function cn() {
	let { opened: e } = u(D, this), t = new Set([...u(A, this)].map(({ id: e }) => e)), n = l(F, this, dn).call(this, ir), r = u(T, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => u(j, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !u(j, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < u(M, this)) return l(F, this, ln).call(this, Math.min(u(M, this) - Date.now(), an));
		d(M, this, Date.now() + an);
	}
	d(j, this, new Set(r)), u(D, this).open();
}
function ln(e) {
	u(D, this).opened && (u(N, this) ?? d(N, this, setTimeout(() => {
		d(N, this, void 0), l(F, this, cn).call(this);
	}, e)));
}
function un() {
	return [...u(E, this).values()].some((e) => ir(e) || !e.likes);
}
function dn(e) {
	return [...u(E, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function er(e) {
	let t = l(F, this, dn).call(this, (t, n) => !u(k, this).has(n) && (!t.likes || ir(t) && e(n)));
	this.read(t, u(D, this).works && t.some((e) => u(j, this).has(e)));
}
function tr({ videos: e, stale: t = u(P, this), as_of: n }, r) {
	this.fresh(r !== void 0 && u(D, this).works ? u(P, this) : t, n);
	for (let t of e) {
		let e = u(E, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), l(F, this, rr).call(this, e, t));
	}
}
function nr(e, t) {
	let n = u(E, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ar(r, e, t);
}
function rr(e, t) {
	let n = this.shown({
		...t,
		stale: u(P, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ir = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ar({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/gateway.ts
var or = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), sr = /* @__PURE__ */ new WeakMap(), cr = /* @__PURE__ */ new WeakMap(), lr = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakSet(), ur = class {
	constructor(e = "", t = 200, n) {
		h(this, I), c(this, sr, void 0), c(this, cr, void 0), c(this, lr, void 0), d(sr, this, String(e).replace(/\/+$/, "")), d(cr, this, t), d(lr, this, n);
	}
	async counts(e, t = et) {
		let n = m(e, t), r = [];
		for (let e of this.groups(n)) r.push(await l(I, this, L).call(this, `videos/likes?${rt(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(ue(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...or(r)
		};
	}
	async history(e, t = {}) {
		m([e], et);
		let { window: n, from: r, to: i, tz: a } = t;
		return l(I, this, L).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return m([e], et), l(I, this, L).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return l(I, this, L).call(this, "videos/trending", {
			...e,
			of: "both"
		}, u(lr, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await l(I, this, L).call(this, `totals?${rt(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...or(n)
		};
	}
	stream(e, t = "videos/likes") {
		return l(I, this, dr).call(this, `${t}/stream?${rt(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return l(I, this, dr).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return function(e, t) {
			let n = [], r = 1e400;
			for (let i of e) {
				let e = nt(i).length + (i.includes(",") ? "&id=" : ",").length;
				(r + e > tt || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
			}
			return n;
		}(e, u(cr, this));
	}
};
async function L(e, t, n) {
	let r = await fetch(l(I, this, dr).call(this, e, t), {
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(1e4)
	});
	if (r.ok) return r.json();
	let i = await r.json().catch(() => ({}));
	throw Error(`like counter: ${i.detail ?? `the gateway answered ${r.status}`}`, { cause: r });
}
function dr(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${u(sr, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ei = 1e3, R = /* @__PURE__ */ new WeakMap(), z = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakSet(), ti = class {
	constructor(e) {
		h(this, U), c(this, R, void 0), c(this, z, /* @__PURE__ */ new Set()), c(this, B, new tn({
			wanted: () => u(z, this).size > 0,
			begin: () => l(U, this, ni).call(this),
			end: () => l(U, this, ri).call(this),
			url: () => u(R, this).url,
			events: {
				feed_state: ({ stale: e }) => l(U, this, ai).call(this, e),
				trending: (e) => l(U, this, oi).call(this, e)
			},
			silent: () => l(U, this, ai).call(this, !0),
			poll: () => void l(U, this, ii).call(this)
		})), c(this, V, new se()), c(this, H, void 0), d(R, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return u(H, this) && t(u(H, this)), u(z, this).add(t), u(B, this).update(), () => {
			u(z, this).delete(t), u(B, this).update();
		};
	}
};
function ni() {
	u(B, this).opened || u(B, this).pollLater(u(B, this).open() ? ei : 0);
}
function ri() {
	u(z, this).size === 0 && d(H, this, void 0);
}
async function ii() {
	if (u(B, this).works && u(H, this) || u(V, this).waits) return;
	let e = u(H, this);
	try {
		let t = await u(R, this).request();
		u(V, this).worked(), u(B, this).opened && (!u(B, this).works || u(H, this) === e) && l(U, this, oi).call(this, t);
	} catch (e) {
		u(V, this).failed(e), u(B, this).works || l(U, this, ai).call(this, !0);
	}
}
function ai(e) {
	u(H, this) && l(U, this, oi).call(this, {
		...u(H, this),
		stale: e
	});
}
function oi({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(u(H, this))) {
		d(H, this, r);
		for (let e of [...u(z, this)]) e(r);
	}
}
// client/src/windows.ts
var si = {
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
}, ci = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), W = /* @__PURE__ */ new WeakMap(), G = /* @__PURE__ */ new WeakMap(), li = class extends on {
	constructor(...e) {
		super(...e), c(this, W, -1e400), c(this, G, void 0);
	}
	fresh(e, t) {
		!e && t && d(W, this, Math.max(u(W, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + u(W, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (u(G, this) ?? d(G, this, setTimeout(() => {
			d(G, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(u(G, this)), d(G, this, void 0);
	}
}, 
// client/src/index.ts
ui = (e) => console.error(e), di = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), ea = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), ta = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakSet(), na = class extends ur {
	constructor(...e) {
		super(...e), h(this, J), c(this, ea, new li({
			counts: (e, t) => l(J, this, ra).call(this, e, t),
			cachedFor: 0,
			events: si,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), c(this, K, new on({
			counts: (e, t, n) => l(J, this, ia).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...si,
				totals: di
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => u(q, this) ? this.stream(e, "totals") : this.stream(e)
		})), c(this, q, !0), c(this, ta, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ui) {
		return u(ea, this).follow(e, t, n);
	}
	followTotals(e, t, n = ui, { live: r = !0 } = {}) {
		return u(K, this).follow(e, t, n, r);
	}
	refresh(e) {
		return u(K, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [u(ea, this), u(K, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = u(ta, this).get(n) ?? new ti({
			request: () => this.trending(e),
			url: n
		});
		return u(ta, this).set(n, r), r.follow(t);
	}
};
async function ra(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ci)
	};
}
async function ia(e, t, n) {
	try {
		if (u(q, this)) return di(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await l(J, this, ra).call(this, e, t);
	return d(q, this, !1), r;
}
// client/src/counters.ts
var e = globalThis, oa = e[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function sa(e) {
	let t = e.replace(/\/+$/, ""), n = oa.get(t) ?? new na(t);
	return oa.set(t, n), n;
}
// client/src/like-counter-element.ts
var ca, la = "\n  :host { display: inline-flex; align-items: center; gap: 0.3em; font-variant-numeric: tabular-nums; white-space: nowrap }\n  :host([hidden]) { display: none }\n  :host([stale]) { opacity: 0.6 }\n  svg { width: 1.1em; height: 1.1em; fill: #d6336c; stroke: none }\n  i { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }", Y = /* @__PURE__ */ new WeakMap(), ua = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakMap(), $ = /* @__PURE__ */ new WeakSet(), t = class extends da {
	constructor(...e) {
		super(...e), h(this, $), c(this, Y, void 0), c(this, ua, {}), c(this, X, {}), c(this, Z, void 0), c(this, Q, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		d(Q, this, e), r(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		r(this, "gateway", e);
	}
	connectedCallback() {
		(function(e, t) {
			for (let n of t) {
				let t = Object.getOwnPropertyDescriptor(e, n);
				t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
			}
		})(this, ["video", "gateway"]), this.shadowRoot || n(this, la, function() {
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
		}("span", "count"), document.createElement("i")), l($, this, eo).call(this);
	}
	disconnectedCallback() {
		u(Y, this)?.call(this), d(Y, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && d(Z, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), u(Y, this) && (e === "video" || e === "gateway" || e === "live" ? l($, this, eo).call(this) : n !== t && l($, this, to).call(this, u(X, this)));
	}
};
function eo() {
	u(Y, this)?.call(this);
	let e = this.video, t = e ? e === String(u(Q, this)) ? u(Q, this) ?? e : e : void 0, n = sa(this.gateway ?? ca.gatewayOf(this)), i = u(ua, this);
	d(ua, this, {
		id: t,
		counter: n
	}), i.id !== void 0 && t !== i.id && d(Z, this, void 0), l($, this, to).call(this, t === i.id && n === i.counter ? u(X, this) : {});
	let o = n.followTotals(t === void 0 ? [] : [t], (e) => l($, this, to).call(this, e), (e) => {
		l($, this, to).call(this, {
			...u(X, this),
			stale: (u(X, this).total ?? u(Z, this)) !== void 0,
			error: e
		}), function(e, t) {
			let { message: n } = t;
			r(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: n,
				cancelable: !0
			})) && !te.has(n) && (te.add(n), setTimeout(() => te.delete(n), ne), console.error(t));
		}(this, e);
	}, { live: !a(this, "live") }), re = t === void 0 ? void 0 : function(e, t) {
		if (typeof IntersectionObserver > "u") return () => void 0;
		let n, r = (e) => {
			n?.(), n = e ? t() : void 0;
		};
		return s ??= new IntersectionObserver((e) => {
			for (let { target: t, isIntersecting: n } of e) ee.get(t)?.(n);
		}, { rootMargin: "25%" }), ee.set(e, r), s.observe(e), () => {
			s.unobserve(e), ee.delete(e), r(!1);
		};
	}(this, () => n.prefer(t));
	d(Y, this, () => {
		o(), re?.();
	});
}
function to(e) {
	let { total: t = u(Z, this), stale: n, error: a } = d(X, this, e), [ee, s] = this.shadowRoot.querySelectorAll("span, i");
	ee.textContent = function(e, t) {
		if (t === void 0) return "–";
		let n = i(e.getAttribute("compact")) ? { notation: "compact" } : void 0;
		try {
			return Math.max(0, t).toLocaleString(o(e)?.replaceAll("_", "-"), n);
		} catch {
			return Math.max(0, t).toLocaleString(void 0, n);
		}
	}(this, t), s.textContent = t === void 0 ? "" : t === 1 ? " like" : " likes", this.toggleAttribute("stale", !!n), r(this, "error", a?.message);
}
ca = t, it(t, "observedAttributes", [
	"video",
	"gateway",
	"live",
	"total",
	"compact",
	"lang",
	"stale",
	"error"
]), it(t, "gatewayOf", () => ""), t.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), function(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}("like-counter", t);
export { na as LikeCounter, sa as counterOf };
