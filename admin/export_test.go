package admin

// Handler lets tests make requests without a listener.
var Handler = handler
