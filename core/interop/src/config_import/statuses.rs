//! Maps the Java and .NET names of HTTP statuses to their codes.

/// The error statuses that a simulated callee can return.
pub(super) const SIMULATED_STATUSES: [u64; 10] = [400, 401, 403, 404, 409, 429, 500, 502, 503, 504];

/// The status with this name.
pub(super) fn code_for_name(name: &str) -> Option<u64> {
    Some(match name {
        "OK" => 200,
        "Created" => 201,
        "Accepted" => 202,
        "NoContent" => 204,
        "NotModified" => 304,
        "BadRequest" => 400,
        "Unauthorized" => 401,
        "Forbidden" => 403,
        "NotFound" => 404,
        "MethodNotAllowed" => 405,
        "RequestTimeout" => 408,
        "Conflict" => 409,
        "Gone" => 410,
        "PreconditionFailed" => 412,
        "UnprocessableEntity" => 422,
        "TooManyRequests" => 429,
        "InternalServerError" => 500,
        "NotImplemented" => 501,
        "BadGateway" => 502,
        "ServiceUnavailable" => 503,
        "GatewayTimeout" => 504,
        _ => return None,
    })
}
